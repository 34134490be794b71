FROM debian:12-slim
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
      curl etcd-client etcd-server haproxy patroni postgresql-15 python3-etcd \
 && rm -rf /var/lib/apt/lists/* /var/lib/postgresql/15 \
 && install -d -o postgres -g postgres /data
COPY scripts/ /usr/local/bin/
COPY guarded_patroni.py /usr/local/lib/python3.11/dist-packages/
ENV PATH=/usr/lib/postgresql/15/bin:$PATH LANG=C.UTF-8
USER postgres
