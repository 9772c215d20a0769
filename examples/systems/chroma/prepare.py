"""Creates a collection that is 20 writes short of saving its vector index for the second time."""
# mypy: disable-error-code="import-not-found"

import chromadb

SYNC_THRESHOLD = 1000  # Chroma's default number of writes between two saves

client = chromadb.PersistentClient("data/db", chromadb.Settings(anonymized_telemetry=False))
collection = client.create_collection("registers", embedding_function=None)
for batch in range(SYNC_THRESHOLD), range(SYNC_THRESHOLD, 2 * SYNC_THRESHOLD - 20):
    collection.add(ids=[f"old-{n}" for n in batch], embeddings=[[n, 1] for n in batch])
print(collection.id)
