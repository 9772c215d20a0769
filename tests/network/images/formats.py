"""Writes layers, OCI layouts and archives in the format of `docker save`."""

import gzip
import hashlib
import io
import json
import lzma
import os
import subprocess
import tarfile

NATIVE, FOREIGN = ("arm64", "amd64") if os.uname().machine == "aarch64" else ("amd64", "arm64")

MEDIA = "application/vnd.oci.image."
MTIME = 1700000000
COMPRESS = {
    "": lambda data: data,
    "+gzip": lambda data: gzip.compress(data, 1, mtime=0),
    "+xz": lzma.compress,
    "+zstd": lambda data: subprocess.run(["zstd", "-q1"], input=data, stdout=subprocess.PIPE, check=True).stdout,
}


def entry(name, data=b"", kind=tarfile.REGTYPE, mode=0o644, owner=0, target=""):
    info = tarfile.TarInfo(name)
    info.type, info.mode, info.linkname, info.size, info.mtime = kind, mode, target, len(data), MTIME
    info.uid = info.gid = owner
    return info, data


def directory(name, mode=0o755, owner=0):
    return entry(name, kind=tarfile.DIRTYPE, mode=mode, owner=owner)


def link(name, target, kind=tarfile.SYMTYPE):
    return entry(name, kind=kind, target=target)


def tar(*entries):
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w", format=tarfile.PAX_FORMAT) as archive:
        for info, data in entries:
            archive.addfile(info, io.BytesIO(data))
    return out.getvalue()


def digest(data):
    return "sha256:" + hashlib.sha256(data).hexdigest()


def write(path, data):
    os.makedirs(os.path.dirname(path) or ".", exist_ok=True)
    with open(path, "wb") as out:
        out.write(data)


def configuration(layers, config, architecture=NATIVE):
    rootfs = {"type": "layers", "diff_ids": [digest(layer) for layer in layers]}
    return json.dumps({"architecture": architecture, "os": "linux", "config": config, "rootfs": rootfs}).encode()


class Layout:
    def __init__(self, path):
        self.path = path
        write(path + "/oci-layout", b'{"imageLayoutVersion": "1.0.0"}')

    def blob_path(self, name):
        return f"{self.path}/blobs/{name.replace(':', '/')}"

    def blob(self, media, data):
        write(self.blob_path(digest(data)), data)
        return {"mediaType": MEDIA + media, "digest": digest(data), "size": len(data)}

    def document(self, media, **members):
        return self.blob(media, json.dumps({"schemaVersion": 2, "mediaType": MEDIA + media, **members}).encode())

    def image(self, layers, config, compressions=(), architecture=NATIVE):
        kinds = [*compressions, *[""] * len(layers)]
        blobs = [self.blob("layer.v1.tar" + kinds[i], COMPRESS[kinds[i]](layer)) for i, layer in enumerate(layers)]
        described = self.blob("config.v1+json", configuration(layers, config, architecture))
        return self.document("manifest.v1+json", config=described, layers=blobs)

    def index(self, **tagged):
        entries = [{**d, "annotations": {"org.opencontainers.image.ref.name": tag}} for tag, d in tagged.items()]
        write(self.path + "/index.json", json.dumps({"schemaVersion": 2, "manifests": entries}).encode())


def docker_save(path, layers, config, tag, stored=None):
    """`stored` replaces the layers' bytes. As in Docker's archives, a repeated layer is a link."""
    text = configuration(layers, config)
    name = digest(text)[7:] + ".json"
    names = [f"{i}/layer.tar" for i in range(len(layers))]
    entries = [entry(name, text)]
    for i, layer in enumerate(stored or layers):
        first = (stored or layers).index(layer)
        entries.append(entry(names[i], layer) if first == i else link(names[i], "../" + names[first]))
    manifest = [{"Config": name, "RepoTags": [tag], "Layers": names}]
    write(path, tar(*entries, entry("manifest.json", json.dumps(manifest).encode())))


def docker_save_all(path, images):
    """`images` has the layers and the configuration for each tag."""
    files, manifest = {}, []
    for tag, (layers, config) in images.items():
        text = configuration(layers, config)
        names = [digest(layer)[7:] + "/layer.tar" for layer in layers]
        manifest.append({"Config": digest(text)[7:] + ".json", "RepoTags": [tag], "Layers": names})
        files.update(zip([manifest[-1]["Config"], *names], [text, *layers], strict=True))
    files["manifest.json"] = json.dumps(manifest).encode()
    write(path, tar(*[entry(name, data) for name, data in files.items()]))
