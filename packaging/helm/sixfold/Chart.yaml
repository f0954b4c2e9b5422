apiVersion: v2
name: sixfold
description: A MySQL-compatible database cluster on three hosts, with six copies of its data
type: application
version: 0.1.0
appVersion: "0.1.0"
