import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pack } from './archive.ts'
import { type Build, mustRun } from './petrel.ts'

export const REGISTER_VALUE = 'fulmar'
const BASE_PORT = 25_401
/** Outlasts the start of a server on a busy machine. */
const MAX_ATTEMPTS = 30

/** The project that `petrel init` writes, with the data of a cluster of its own machines after one write. */
export async function makeRegister(build: Build, release: string): Promise<void> {
  const folder = join(release, 'register')
  mkdirSync(join(folder, 'node_modules'), { recursive: true })
  symlinkSync(build.root, join(folder, 'node_modules', 'petrel'))
  writeFileSync(join(folder, 'package.json'), '{ "name": "register", "type": "module" }\n')
  mustRun(build, folder, 'init')
  const cluster = build.start(folder, ['up', 'register', '--base-port', String(BASE_PORT)])
  try {
    await cluster.says(/petrel client/)
    askRegister(build, folder, { action: 'write', value: REGISTER_VALUE })
  } finally {
    await cluster.interrupt()
  }
  rmSync(join(folder, 'node_modules'), { recursive: true })
  pack(folder)
}

/** The template's client gives up while its server is still starting. Returns the output and the number of attempts. */
export function askRegister(build: Build, folder: string, operation: object): { stdout: string; attempts: number } {
  for (let attempts = 1; attempts <= MAX_ATTEMPTS; attempts++) {
    const { status, stdout } = build.run(folder, ['client', 'register', JSON.stringify(operation)])
    if (status === 0) return { stdout, attempts }
  }
  throw new Error('The register has not answered.')
}
