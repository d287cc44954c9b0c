import { createRequire } from 'node:module'
import { join } from 'node:path'
import process from 'node:process'
import { running, setRunning } from '../../../host/current.ts'
import { refusal } from '../../../host/errors.ts'
import { compiledFile } from '../../../modules/native-cache.ts'
import type { SqliteFiles } from './files.ts'

interface Library {
  readonly path: string
  /** While `work` runs, SQLite calls `handler` instead of the operating system. */
  readonly simulate: <Result>(handler: SqliteFiles['handle'], work: () => Result) => Result
  /** Inside `simulate`, runs SQL that ends with a NUL byte. The handler gets the calls `row` and `error`. */
  readonly queryCopy: (sql: Buffer) => void
}

let library: Library | undefined

/** Compiles and loads native/vfs.c, once. */
export function vfsLibrary(): Library {
  if (process.platform !== 'linux')
    throw refusal(
      'native SQLite on a host other than Linux',
      'Run these tests in a Linux container, or use node-sqlite3-wasm.',
    )
  return (library ??= outsideProgram(() => {
    const folder = join(
      createRequire(import.meta.url).resolve('petrel/package.json'),
      '../nodejs/builtins/addons/sqlite/native',
    )
    const path = compiledFile('sqlite-vfs', folder, ['-shared', '-fPIC', 'vfs.c', '-ldl', '-lpthread'])
    return { path, ...(loadAddon(path) as Omit<Library, 'path'>) }
  }))
}

/** Unlike `require`, this creates an instance whose state the test's own use of the addon does not share. */
export function loadAddon(path: string): unknown {
  const module = { exports: {} }
  process.dlopen(module, path)
  return module.exports
}

/** Runs one-time set-up as if no program were running, so that the first run does not differ from later ones. */
export function outsideProgram<Result>(work: () => Result): Result {
  const program = running
  setRunning(undefined)
  try {
    return work()
  } catch (error) {
    program?.unsupported(error as Error)
    throw error
  } finally {
    setRunning(program)
  }
}
