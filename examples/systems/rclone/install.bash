# shellcheck shell=bash
need curl
conda_package rclone=1.73.3
