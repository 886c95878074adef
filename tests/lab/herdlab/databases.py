"""Debian's database servers in containers, with their files in the volume at /data, and a client that numbers its rows."""

import dataclasses

POSTGRES = "export PATH=$(echo /usr/lib/postgresql/*/bin):$PATH PGHOST=127.0.0.1 PGUSER=postgres PGDATA=/data/rows; "
MARIADB = "mariadb -h 127.0.0.1 --skip-column-names --unbuffered "


@dataclasses.dataclass(frozen=True)
class Database:
    """The members are scripts for sh."""

    packages: tuple[str, ...]
    server: str
    prepare: str  # Once, when the server answers.
    client: str  # Reads statements, and prints their results at once.
    insert: str  # Stores the row $n, and then prints its number.
    count: str  # Prints the number of rows, and the highest.
    check: str  # Fails when its files are damaged.
    load: str = "true"  # More writes beside the numbered ones.

    def numbering(self, first: int) -> str:
        return f'n={first}; while :; do echo "{self.insert}"; n=$((n + 1)); done | ({self.client})'


DATABASES = {
    # The image has the user sshd, and PostgreSQL does not run as root.
    "postgresql": Database(
        ("postgresql",),
        POSTGRES + """mkdir -p $PGDATA; chown 100:100 $PGDATA; as='start-stop-daemon -S -c 100:100 -n none -a'
            [ -e $PGDATA/postgresql.conf ] || busybox $as $(which initdb) -- -U postgres -A trust --data-checksums
            exec busybox $as $(which postgres) -- -k /tmp -c max_wal_size=128MB""",
        POSTGRES + "pgbench -iq -s ${SCALE:-2} && psql -c 'create extension amcheck; create table numbers (n int primary key)'",
        POSTGRES + "psql -qAt", "insert into numbers values ($n) returning n;",
        POSTGRES + "psql -AtF ' ' -c 'select count(*), coalesce(max(n), 0) from numbers'",
        POSTGRES + """pg_amcheck --heapallindexed --parent-check && psql -Atc 'select (select sum(abalance) from pgbench_accounts)
            = (select sum(bbalance) from pgbench_branches)' | grep -qx t""",
        POSTGRES + "pgbench -n -c 2 -T 600"),
    "mariadb": Database(
        ("mariadb-server",),
        """[ -e /data/rows/mysql ] || mariadb-install-db --no-defaults --force --datadir=/data/rows
            exec mariadbd --no-defaults --user=root --datadir=/data/rows --socket=/tmp/socket --skip-grant-tables --innodb-log-file-size=16M""",
        MARIADB + "-e 'create database d; create table d.numbers (n int primary key, text varchar(600), key (text))'",
        MARIADB, "insert into d.numbers values ($n, repeat(md5($n), 16)); select $n;",
        MARIADB + "-e 'select count(*), coalesce(max(n), 0) from d.numbers'",
        MARIADB + "-e 'check table d.numbers extended' | grep -q 'status.OK'"),
    "sqlite": Database(
        ("sqlite3",), "exec sleep 86400",
        "sqlite3 /data/rows 'pragma journal_mode=wal; create table numbers (n integer primary key, text); create index texts on numbers (text)'",
        "sqlite3 /data/rows", "insert into numbers values ($n, randomblob(500)); select $n;",
        "sqlite3 -separator ' ' /data/rows 'select count(*), coalesce(max(n), 0) from numbers'",
        "sqlite3 /data/rows 'pragma integrity_check' | grep -qx ok"),
    # Its log is rewritten often, by a child process.
    "redis": Database(
        ("redis-server",), "exec redis-server --dir /data --appendonly yes --appendfsync always --auto-aof-rewrite-min-size 64kb",
        "true", "redis-cli", "rpush numbers $n",
        "redis-cli ping | grep -q PONG && echo $(redis-cli llen numbers) $(redis-cli lindex numbers -1 | grep . || echo 0)",
        "redis-check-aof /data/appendonlydir/appendonly.aof.manifest"),
}
