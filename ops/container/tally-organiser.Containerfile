# `ops/image --organiser` makes root.tar: Debian 12 with the package. docs/download.md says how to use the image.
FROM scratch
ADD root.tar /
USER organiser
WORKDIR /home/organiser
ENV PATH=/usr/bin:/bin LANG=C.UTF-8 TALLY_REHEARSAL_LISTEN=0.0.0.0
EXPOSE 7103 7105 7113 7123
CMD ["tally", "rehearse", "--yes"]
