# The daemon as a container beside an engine's others: ./package image makes it, docs/reference/installation/packages.md has its docker run line.
ARG BASE=debian:bookworm-slim
FROM $BASE
# A base image that has these programs and root certificates is taken as it is, so that machines without internet build this too.
RUN for program in ip iptables nft nsenter restic ssh; do command -v $program || missing=1; done > /dev/null; \
  [ -s /etc/ssl/certs/ca-certificates.crt ] || missing=1; \
  if [ "$missing" ]; then \
    apt-get update && apt-get install -y --no-install-recommends ca-certificates iproute2 iptables libssl3 libstdc++6 nftables openssh-client restic tzdata util-linux wireguard-go wireguard-tools && rm -rf /var/lib/apt/lists/*; \
  fi
COPY swarmd swarmctl /usr/bin/
COPY LICENSE THIRD-PARTY-NOTICES /usr/share/doc/swarmorleans/
ENV SWARM_SOCKET=/run/swarmd.sock
ENTRYPOINT ["/usr/bin/swarmd", "--executor", "docker", "--listen-control-api", "/run/swarmd.sock"]
