/** What the recorded project itself can contribute: its variables, its source and its libraries for hashing passwords. */
import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join, relative, resolve as resolvePath } from 'node:path'
import { parse } from 'dotenv'
import type { PasswordHasher } from '../../service-checks/journeys/import/secrets/password-hashes.ts'
import type { CommittedSource } from '../../service-checks/journeys/import/secrets/secret.ts'
import type { Variables } from '../../sim/process/secret-variables.ts'
import { SCRYPT_FILE_HASHER } from './scrypt-file-hasher.ts'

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
    SCRYPT_FILE_HASHER,
  ]
  return hashers.filter((hasher) => hasher !== undefined)
}

/** Bounds the time that it takes to try each of them on a signature. */
const MAX_KEYS = 2000
const MAX_OUTPUT_BYTES = 256 * 2 ** 20
/** The time that git needs grows with the number of values, and any that is not looked up is replaced. */
const MAX_VALUES = 1000
/** The exit code of git for anything worse than finding nothing. */
const FATAL = 128
const STRING = /(["'`])([^\s"'`][^"'`\n]{2,199})\1/g

/**
 * Reads the last commit of the repository that `folder` is in. Without one, nothing counts as committed. Neither do the
 * journeys in `output` and HAR files, which would vouch for their own credentials.
 */
export function committedSource(folder: string, output: string): CommittedSource {
  const excluded = [':(top,exclude,icase)*.har', ':(top,exclude)*/node_modules/*']
  const journeys = relative(folder, resolvePath(folder, output))
  const grep = (options: readonly string[], files: readonly string[], input = ''): string[] => {
    const run = (more: readonly string[]) =>
      spawnSync(
        'git',
        [
          'grep',
          '-I',
          '-h',
          '--no-color',
          '--no-line-number',
          '--no-column',
          ...options,
          'HEAD',
          '--',
          ...files,
          ...excluded,
          ...more,
        ],
        {
          cwd: folder,
          input,
          encoding: 'utf8',
          maxBuffer: MAX_OUTPUT_BYTES,
        },
      )
    const first = run([`:(exclude,literal)${journeys || '.'}`])
    // Git refuses to exclude a folder that is outside the repository.
    const { status, stdout } = first.status === FATAL && journeys.startsWith('..') ? run([]) : first
    return status === 0 ? stdout.split(/\r?\n/).slice(0, -1) : []
  }
  return {
    having(values) {
      const lines = values.filter((value) => !/[\r\n\0]/.test(value)).slice(0, MAX_VALUES)
      // They are passed on standard input, because other users can see the arguments of a process.
      return new Set(lines.length === 0 ? [] : grep(['-o', '-w', '-F', '-f', '-'], [':/'], lines.join('\n')))
    },
    keys() {
      const lines = grep(['-i', '-E', '-e', 'secret|key|sign|hmac'], [':(top,glob)**/*.*[jt]s'])
      const likeliestFirst = [...lines.filter((line) => /secret/i.test(line)), ...lines]
      const strings = likeliestFirst.flatMap((line) => Array.from(line.matchAll(STRING), ([, , text]) => text!))
      return [...new Set(strings)].slice(0, MAX_KEYS)
    },
  }
}
