import { createRequire } from 'node:module'
import process from 'node:process'
import { refusal } from '../../../host/errors.ts'
import { simulated } from '../../refused.ts'
import type { AddonAdapter, AddonHost } from '../adapter.ts'
import { loadAddon, outsideProgram, vfsLibrary } from './library.ts'
import { type NativeClass, SqliteSession } from './session.ts'

type Initializer = (...items: unknown[]) => void

interface Addon {
  readonly Database: NativeClass
  /** Version 13 renamed `setErrorConstructor` to `initialize`. */
  readonly initialize?: Initializer
  readonly setErrorConstructor?: Initializer
}

/** The arguments of the native class: two names, three flags, timeout, logger, contents and two file descriptors. */
const IN_MEMORY = [':memory:', ':memory:', true, false, false, 0, null, null, null, null]
const FD_ARGUMENT = 8

/** The loaded addons, by path. Each can hold the error class and row factories of only one program at a time. */
const loaded = new Map<string, { readonly addon: Addon; initializedWith?: unknown[] }>()

export const BETTER_SQLITE3: AddonAdapter = {
  matches: /\/better_sqlite3\.node$|\/better-sqlite3\/prebuilds\/[\w-]+\.node$/,
  create(host, seenPath) {
    vfsLibrary()
    // Programs always see Linux on x64.
    const path = seenPath.replace(/linux(?:musl)?-x64\.node$/, `linux-${process.arch}.node`)
    const shared = loaded.get(path) ?? { addon: outsideProgram(() => loadAddon(path) as Addon) }
    loaded.set(path, shared)
    const { addon } = shared
    const initializer = addon.initialize === undefined ? 'setErrorConstructor' : 'initialize'
    let own: unknown[] = []
    const session = new SqliteSession(host, () => {
      if (shared.initializedWith !== own) addon[initializer]!(...own)
      shared.initializedWith = own
    })
    const Database = new Proxy(session.databaseClass(addon.Database, IN_MEMORY), {
      construct: (Simulated, items: unknown[]) => {
        if (typeof items[FD_ARGUMENT] === 'number')
          throw refusal('opening SQLite from a file descriptor', 'Pass a path.')
        return new Simulated(...items)
      },
    })
    return { ...addon, Database, [initializer]: (...items: unknown[]) => void (own = items) }
  },
}

export function nodeSqliteOf(host: AddonHost): object {
  const real = outsideProgram(() => createRequire(import.meta.url)('node:sqlite') as Record<string, NativeClass>)
  const Native = real['DatabaseSync']!
  const own: Record<string, NativeClass> = {}
  const Database = new SqliteSession(host).databaseClass(Native, [':memory:', { allowExtension: true }])
  for (const name of Object.keys(real)) if (real[name] === Native) own[name] = Database
  return simulated(
    'sqlite',
    real,
    own,
    ['Statement', 'StatementSync', 'Session'],
    'Use VACUUM INTO to copy a database.',
  )
}
