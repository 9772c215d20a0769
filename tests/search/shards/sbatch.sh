#!/bin/bash
# An sbatch that runs two tasks itself. slurm.sh tests a real Slurm.
for task in 1 2; do SLURM_ARRAY_TASK_ID=$task sh "${!#}" >/dev/null 2>&1; done
echo 7
