#!/usr/bin/env bash
# Checks that swarmctl doctor finds a blocked VXLAN port, a path MTU below the interface MTU, a hung engine
# and a flushed firewall.
# Uses three test hosts, like run.sh. As root; a minute. Usage: tests/networks/doctor.sh
set -euo pipefail
. "$(dirname "$0")/hosts.sh"
[ -n "${KEEP:-}" ] || trap lab_down EXIT
finds() { swarm doctor > "$lab/doctor" || true; grep -q "$1" "$lab/doctor"; }
lacks() { ! finds "$1"; }
found() { until_true 60 "$1" finds "$2" || { cat "$lab/doctor"; exit 1; }; }

[ -e "/run/netns/$machines-switch" ] || lab_up
swarm service create --name web --image "$image" --publish 8080:80 > /dev/null
until_true 60 'web runs' runs web
found 'full-size packets arrive' 'h2 .*h1 .* ms  *ok'
is 'nothing is wrong with networks' "$(grep 'overlay (VXLAN)' "$lab/doctor" || true)" ''

on 1 iptables -I INPUT -p udp --dport 4789 -j DROP
found 'a closed port is found' 'h1: overlay (VXLAN) traffic is blocked between this node and h., h.'
on 1 iptables -D INPUT -p udp --dport 4789 -j DROP

ip -n "$machines-switch" link set port1 mtu 1400
found 'a wrong MTU is found' 'h1: full-size overlay (VXLAN) packets are dropped between this node and h., h.'
ip -n "$machines-switch" link set port1 mtu 1500

kill -STOP "$(cat "$lab/engine2/pid")"
found 'an engine that hangs is found' 'h2: .*engine is \(not responding\|unresponsive\)'
kill -CONT "$(cat "$lab/engine2/pid")"
until_true 60 'all is well again' lacks 'h2: .*engine is'

swarm network create --name shop > /dev/null
serve app --network shop --constraint node.hostname==h1
until_true 60 'outbound NAT is in place' lacks 'no outbound NAT'
on 1 nft flush ruleset
until_true 30 'the agent has restored its rules' answers 1 8080
found "the loss of Docker's rules is found" 'h1: no outbound NAT'
