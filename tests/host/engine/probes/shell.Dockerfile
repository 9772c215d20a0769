FROM plain
COPY *.sh /probes/
COPY --chown=app:app accepted.tsv /data/of-image
COPY accepted.tsv /seeded/of-image
ENV FROM_IMAGE=1
