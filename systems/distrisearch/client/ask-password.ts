import { createInterface } from 'node:readline'
import { Writable } from 'node:stream'
import { UsageError } from '../../../sim/validation/usage-error.ts'

/** Reads a password without echo, or from a pipe. It is never an argument, which other local users could see. */
export async function askPassword(question: string): Promise<string> {
  const isTerminal = process.stdin.isTTY === true
  if (isTerminal) process.stderr.write(question)
  const unseen = new Writable({ write: (_bytes, _encoding, done) => done() })
  const lines = createInterface({ input: process.stdin, output: unseen, terminal: isTerminal })
  const password = await new Promise<string | undefined>((resolve) => {
    lines.once('line', resolve)
    lines.once('close', () => resolve(undefined))
  })
  lines.close()
  if (isTerminal) process.stderr.write('\n')
  if (password === undefined || password === '') {
    throw new UsageError('no-password', 'No password was given. Type it at the prompt, or pipe it in.')
  }
  return password
}

/** Asks twice on a terminal, because an unseen typo would lock the user out. */
export async function askNewPassword(name: string): Promise<string> {
  const password = await askPassword(`New password for ${name}: `)
  if (process.stdin.isTTY === true && (await askPassword('Repeat the password: ')) !== password) {
    throw new UsageError('other-password', 'The passwords do not match. Nothing was changed.')
  }
  return password
}
