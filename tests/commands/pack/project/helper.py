"""Python writes this module's modification time into its cache file."""


def greeting():
    with open("data/first.txt", "rb") as f:
        return f.read()
