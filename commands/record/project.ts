/** What the recorded project itself can contribute: its variables and its libraries for hashing passwords. */
import { readdirSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { parse } from 'dotenv'
import type { PasswordHasher } from '../../services/journeys/import/password-hashes.ts'
import type { Variables } from '../../services/journeys/import/secret-table.ts'

interface Bcrypt {
  compareSync(password: string, hash: string): boolean
  hashSync(password: string, salt: string): string
}

interface Argon2 {
  verify(hash: string, password: string): Promise<boolean>
  hash(password: string): Promise<string>
}

/** The version, the cost and the salt. */
const BCRYPT_SALT_LENGTH = 29

/** The project's `.env` files, those for tests first. Jest hides what a test loads from them. */
export function environmentFiles(folder: string): Variables[] {
  const files = readdirSync(folder, { withFileTypes: true }).filter(
    (entry) => !entry.isDirectory() && /^\.env(?:\.|$)|\.env$/.test(entry.name) && !/example|sample/.test(entry.name),
  )
  const names = files.map(({ name }) => name).sort((a, b) => Number(b.includes('test')) - Number(a.includes('test')))
  return names.flatMap((name) => {
    try {
      return [parse(readFileSync(join(folder, name)))]
    } catch {
      // The command cannot read it either.
      return []
    }
  })
}

export function passwordHashers(folder: string): PasswordHasher[] {
  const { resolve } = createRequire(join(folder, 'package.json'))
  /** Returns a function that loads the first of these packages that is installed. */
  const find = <Library>(...names: readonly string[]): (() => Library) | undefined => {
    for (const name of names) {
      try {
        const path = resolve(name)
        return () => createRequire(path)(path) as Library
      } catch {
        // It is not installed.
      }
    }
    return undefined
  }
  const bcrypt = find<Bcrypt>('bcrypt', 'bcryptjs', 'bcrypt-nodejs')
  const argon2 = find<Argon2>('argon2', '@node-rs/argon2')
  const hashers: (PasswordHasher | undefined)[] = [
    bcrypt && {
      recognises: (hash) => /^\$2[ab]\$(?:0[4-9]|1[0-5])\$[./A-Za-z\d]{53}$/.test(hash),
      matches: async (hash, password) => bcrypt().compareSync(password, hash),
      rehash: async (hash, password) => bcrypt().hashSync(password, hash.slice(0, BCRYPT_SALT_LENGTH)),
    },
    argon2 && {
      recognises: (hash) => /^\$argon2(?:id|i|d)\$v=\d+\$[\w=,]+\$[\w+/]{11,}\$[\w+/]{16,}$/.test(hash),
      matches: (hash, password) => argon2().verify(hash, password),
      rehash: (_hash, password) => argon2().hash(password),
    },
  ]
  return hashers.filter((hasher) => hasher !== undefined)
}
