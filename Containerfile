# Builds the container image; see docs/how-to/containers.md. `docker build -f Containerfile -t sixfold .` compiles the
# sources in the stage `compiler`. `make image` supplies its own base and the programs of build/release instead.
ARG BASE=debian:12-slim

FROM ${BASE} AS compiler
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
COPY . /source
WORKDIR /source
RUN packaging/install_packages.sh build && packaging/install_toolchain.sh && make programs \
 && packaging/copy_programs.sh build/release /programs/bin && packaging/copy_runtime.sh /programs

FROM scratch AS programs
COPY --from=compiler /programs /

FROM ${BASE}
# Single programs are taken from the packages of etcd and of the client, whose dependencies are large.
RUN apt-get update -qq \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends \
      bzip2 ca-certificates tzdata xz-utils zstd \
      libabsl20220623 libcurl4 libevent-2.1-7 libevent-openssl-2.1-7 libevent-pthreads-2.1-7 libfmt9 libicu72 liblmdb0 \
      libedit2 libmariadb3 libmysqlcppconn7v5 libncurses6 libpugixml1v5 liburing2 libyaml-cpp0.7 \
 && cd /tmp && apt-get download -qq etcd-server mariadb-client mariadb-client-core \
 && dpkg --fsys-tarfile etcd-server_*.deb | tar -xC / ./usr/bin/etcd ./usr/share/doc/etcd-server/copyright \
 && dpkg --fsys-tarfile mariadb-client_*.deb \
      | tar -xC / ./usr/bin/mariadb-admin ./usr/bin/mysqladmin ./usr/bin/mariadb-dump ./usr/bin/mysqldump \
 && dpkg --fsys-tarfile mariadb-client-core_*.deb \
      | tar -xC / ./usr/bin/mariadb ./usr/bin/mysql ./usr/bin/my_print_defaults ./usr/share/doc/mariadb-client-core/copyright \
 && apt-get clean && rm -rf /tmp/* /var/lib/apt/lists/* /etc/mysql/* \
 && groupadd --system --gid 999 mysql && useradd --system --uid 999 --gid mysql --home-dir /var/lib/mysql mysql \
 && install -d -m 1777 /var/lib/mysql /run/mysqld && install -d /etc/mysql/conf.d /docker-entrypoint-initdb.d \
 && echo '!includedir /etc/mysql/conf.d/' >/etc/mysql/my.cnf \
 && ln -s /usr/local/lib/sixfold/main.sh /usr/local/bin/docker-entrypoint.sh
COPY --from=programs / /usr/local/
COPY --chmod=755 packaging/container/entrypoint /usr/local/lib/sixfold
COPY LICENSE /usr/share/doc/sixfold/

LABEL org.opencontainers.image.title=Sixfold \
      org.opencontainers.image.description="A MySQL-compatible database cluster with shared storage" \
      org.opencontainers.image.licenses=Apache-2.0
ENV LANG=C.UTF-8 SIXFOLD_CONFIG=/var/lib/mysql/sixfold/sixfold.yaml SIXFOLD_ADVERTISED_HOST=127.0.0.1
VOLUME /var/lib/mysql
EXPOSE 3306 3307 8306 8307
HEALTHCHECK --interval=2s --timeout=5s --start-period=5m --retries=5 CMD ["/usr/local/lib/sixfold/health_check.sh"]
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["sixfoldd"]
