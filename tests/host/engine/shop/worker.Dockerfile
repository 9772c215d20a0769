FROM example/postgres
COPY --from=example/redis /usr /usr
COPY worker.sh /
USER app
ENTRYPOINT ["/worker.sh"]
CMD []
