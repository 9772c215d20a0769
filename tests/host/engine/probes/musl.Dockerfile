FROM scratch
COPY ld-musl-* /lib/
COPY --from=plain /etc/passwd /etc/
COPY musl-probe /
USER 1000:1000
CMD ["/musl-probe"]
