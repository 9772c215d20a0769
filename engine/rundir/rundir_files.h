/* The part of a run directory that holds the run's own files: files/ and files.jsonl. */
#ifndef SWEEP_RUNDIR_FILES_H
#define SWEEP_RUNDIR_FILES_H

struct files_request;

/*
 * Writes both into `dir`, unless `files` is NULL or the run changed nothing. An error loses only these: it goes into
 * the list, or to standard error if the list cannot be written.
 */
void rundir_write_files(int dir, struct files_request *files);

#endif
