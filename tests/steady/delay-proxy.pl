#!/usr/bin/perl
# Forwards a loopback port with a one-way delay, for kernels without netem: delay-proxy.pl FROM TO SECONDS
use strict;
use warnings;
use IO::Select;
use IO::Socket::INET;
use Socket qw(IPPROTO_TCP TCP_NODELAY);
use Time::HiRes qw(time);

my ($from, $to, $delay) = @ARGV;
my $listener = IO::Socket::INET->new(LocalAddr => "127.0.0.1:$from", Listen => 128, ReuseAddr => 1) or die "port $from: $!\n";
my $readers = IO::Select->new($listener);
my (%peer, %opens, @queue);
$SIG{PIPE} = 'IGNORE';
alarm 3600;

while (1) {
    my $wait = @queue ? $queue[0][0] - time : 1;
    for my $socket ($readers->can_read($wait > 0 ? $wait : 0)) {
        if ($socket == $listener) {
            my ($client, $server) = (scalar $listener->accept, IO::Socket::INET->new("127.0.0.1:$to"));
            next unless $client && $server;
            $_->setsockopt(IPPROTO_TCP, TCP_NODELAY, 1) for $client, $server;
            @peer{$client, $server} = ($server, $client);

            # The TCP handshake takes a round trip too.
            $opens{$_} = time + 2 * $delay for $client, $server;
            $readers->add($client, $server);
            next;
        }

        sysread($socket, my $data, 65536);
        push @queue, [$delay + (time > $opens{$socket} ? time : $opens{$socket}), $peer{$socket}, $data];
        unless (length $data) { $readers->remove($socket); delete $peer{$socket}; delete $opens{$socket} }
    }

    @queue = sort { $a->[0] <=> $b->[0] } @queue;
    while (@queue && $queue[0][0] <= time) {
        my (undef, $socket, $data) = @{ shift @queue };
        length $data ? print {$socket} $data : shutdown $socket, 1;
    }
}
