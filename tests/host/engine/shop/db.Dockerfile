# The database is created during the build, because that would be most of each run's work.
FROM example/postgres
WORKDIR /var/lib/postgresql/data
RUN entrypoint sh -c :
