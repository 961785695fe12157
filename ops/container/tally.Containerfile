# `ops/image` copies the programs, their libraries and the certificates of public authorities into `files`. The image
# has no shell, no package manager and no root user. Run it with a read-only root: a node writes only to /var/lib/tally.
FROM scratch
COPY files/ /
COPY --chown=65532:65532 data/ /var/lib/tally/
USER 65532:65532
VOLUME ["/var/lib/tally"]
EXPOSE 7100 7101
STOPSIGNAL SIGTERM
ENTRYPOINT ["/usr/bin/tally-node"]
CMD ["--config", "/etc/tally/node.toml"]
