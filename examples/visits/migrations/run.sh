#!/bin/sh
# Applies all migrations in one transaction. Each must be safe to repeat.
cat /migrations/*.sql | psql --single-transaction --set ON_ERROR_STOP=1 --file -
