import fs from 'node:fs'
import { join } from 'node:path'
import type { Server } from '../engine/driver.ts'
import type { Installation } from '../engine/installation.ts'
import type { Account } from '../engine/migration.ts'
import { SETUP_START } from '../engine/pool.ts'
import { SERVER_DIRECTORY, type Supervisor } from '../engine/supervisor.ts'
import { cachedTree, readTree, restoreTree, type Tree } from '../engine/files.ts'
import { POSTGRES } from './definition.ts'

type Settings = Readonly<Record<string, string | number | boolean>>

export const PORT = POSTGRES.port
const DATA = `${SERVER_DIRECTORY}/data`
const INITDB_OPTIONS = [
  '--username=postgres',
  '--auth=trust',
  '--encoding=UTF8',
  '--no-locale',
  '--no-sync',
  '--wal-segsize=1',
]

/** These keep the server private, and all of its state in the snapshot. */
export const FIXED_SETTINGS: Settings = {
  listen_addresses: '',
  port: PORT,
  unix_socket_directories: SERVER_DIRECTORY,
  data_directory: DATA,
  shared_memory_type: 'mmap',
  dynamic_shared_memory_type: 'mmap',
  huge_pages: 'off',
  logging_collector: 'off',
  autovacuum: 'off',
  max_worker_processes: 0,
  max_logical_replication_workers: 0,
}

const DEFAULT_SETTINGS: Settings = {
  timezone: 'UTC',
  log_timezone: 'UTC',
  log_min_messages: 'fatal',
  log_checkpoints: 'off',
  fsync: 'off',
  full_page_writes: 'off',
  jit: 'off',
  max_parallel_workers_per_gather: 0,
  max_parallel_maintenance_workers: 0,
  checkpoint_timeout: '1d',
  checkpoint_completion_target: 0,
  max_wal_size: '1GB',
  max_wal_senders: 0,
  // A standby reads the log only when it needs it, which can be after a checkpoint.
  wal_keep_size: '1GB',
  wal_init_zero: 'off',
  shared_buffers: '16MB',
  min_dynamic_shared_memory: '4MB',
  update_process_title: 'off',
}

/** Recovery empties unlogged tables, and moves each sequence past the values that it had logged in advance. */
export const afterCrash = (
  loggedValues = 'log_cnt',
): string => `SET session_replication_role = replica; DO $$ DECLARE r record; BEGIN
  FOR r IN SELECT oid::regclass AS name FROM pg_class WHERE oid >= 16384 AND relpersistence = 'u' AND relkind = 'r' LOOP
    EXECUTE format('DELETE FROM ONLY %s', r.name);
  END LOOP;
  FOR r IN SELECT * FROM pg_sequence LOOP
    CONTINUE WHEN (SELECT relpersistence = 't' OR NOT pg_has_role(relowner, 'USAGE') FROM pg_class WHERE oid = r.seqrelid);
    EXECUTE format('SELECT setval(%s, last_value + ${loggedValues} * %s) FROM %s WHERE ${loggedValues} > 0', r.seqrelid, r.seqincrement, r.seqrelid::regclass);
  END LOOP;
END $$`

/** The locale options of initdb. Languages use ICU, because few hosts have the C library's locales installed. */
function localeOptions(locale: string): readonly string[] {
  if (/^(?:C|POSIX)$/i.test(locale)) return []
  const language = locale.replace(/\..*/, '').replaceAll('_', '-')
  return ['--lc-ctype=C.UTF-8', ...(/^C$/i.test(language) ? [] : ['--locale-provider=icu', `--icu-locale=${language}`])]
}

/** The contents of pg_hba.conf. Local connections are Petrel's own, and need no password. */
function accessRules({ user, password }: Account): Uint8Array {
  return Buffer.from(
    `local all all trust\nhost all "${user}" all ${password ? 'password' : 'trust'}\nhost all all all trust\n`,
  )
}

function emptyCluster(supervisor: Supervisor, installation: Installation, locale: string): Tree {
  const options = [...INITDB_OPTIONS, ...localeOptions(locale)]
  return cachedTree(installation, options, () => {
    supervisor.launch([join(installation.directory, 'initdb'), '-D', DATA, ...options], { kind: 'run' })
    const tree = readTree(join(supervisor.directory, 'data'))
    // Discard the statistics, which contain real timestamps.
    tree.set('pg_stat', new Map())
    fs.rmSync(join(supervisor.directory, 'data'), { recursive: true })
    return tree
  })
}

const frozenFiles = new WeakMap<Server, Tree>()

/** The data directory at the start of every run. Its last write was a checkpoint. */
export function frozenFilesOf(server: Server): Tree {
  return frozenFiles.get(server)!
}

export function startPostgres(
  supervisor: Supervisor,
  installation: Installation,
  { settings, locale, account }: { readonly settings: Settings; readonly locale: string; readonly account: Account },
  setUp: (server: Server) => void,
): Server {
  const files = new Map(emptyCluster(supervisor, installation, locale)).set('pg_hba.conf', accessRules(account))
  return launch(supervisor, installation, settings, files, setUp)
}

/** Starts a hot standby from a copy of the primary's files. */
export function startStandby(
  supervisor: Supervisor,
  installation: Installation,
  settings: Settings,
  primaryFiles: Tree,
  setUp: (server: Server) => void,
): Server {
  const files = new Map(primaryFiles).set('standby.signal', new Uint8Array(0))
  files.delete('postmaster.pid')
  // It is woken when there is more log, so it need not poll.
  const own = { ...settings, hot_standby: 'on', wal_retrieve_retry_interval: '1d' }
  const server = launch(supervisor, installation, own, files, setUp)
  const databases = [...(files.get('base') as Tree).keys()].map((id) => join(supervisor.directory, 'data/base', id))
  return {
    ...server,
    reset: (seed, time) => {
      // A reset skips the databases that look as if nobody had connected to them, but replay changes those too.
      for (const directory of databases) if (fs.existsSync(directory)) fs.utimesSync(directory, 1, 1)
      server.reset(seed, time)
    },
  }
}

/** Starts a server, lets `setUp` fill it, and takes the snapshot of processes, memory and files that runs start from. */
function launch(
  supervisor: Supervisor,
  installation: Installation,
  settings: Settings,
  initialFiles: Tree,
  setUp: (server: Server) => void,
): Server {
  const data = join(supervisor.directory, 'data')
  let files = initialFiles
  restoreTree(data, files)
  const io = Number.parseInt(installation.version) >= 18 ? { io_method: 'sync' } : {}
  const options = Object.entries({ ...DEFAULT_SETTINGS, ...settings, ...FIXED_SETTINGS, ...io, ssl: 'off' }).map(
    ([name, value]) => `--${name}=${value}`,
  )
  supervisor.launch([join(installation.directory, 'postgres'), '-D', DATA, ...options], {
    kind: 'start',
    time: SETUP_START,
  })
  const server: Server = {
    supervisor,
    close: () => supervisor.close(),
    send: (request) => supervisor.send(request),
    restart: (_how, time) => supervisor.send({ kind: 'end-sessions', time }),
    reset: (seed) => {
      supervisor.send({ kind: 'restore', value: seed })
      supervisor.clearLog()
      restoreTree(data, files)
    },
  }
  setUp(server)
  supervisor.send({ kind: 'freeze' })
  files = readTree(data, files)
  frozenFiles.set(server, files)
  return server
}
