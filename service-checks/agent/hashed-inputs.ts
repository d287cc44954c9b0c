/** Petrel needs a connection of its own to the suite's database, but MySQL's drivers only send a hash of the password. */
import crypto from 'node:crypto'
import { bytesOf, intercept } from './native.ts'

/** Returns what a driver hashes while it handles the server's challenge. The relay keeps only what fits its answer. */
export function inputsHashedBy(handleChallenge: () => void): readonly Buffer[] {
  const inputs: Buffer[] = []
  const noting = (result: unknown, data: string | Uint8Array, encoding?: unknown): unknown => {
    inputs.push(bytesOf(data, encoding))
    return result
  }
  const undoings = [
    intercept(crypto.Hash.prototype, 'update', (proceed, [data, encoding]) => noting(proceed(), data, encoding)),
    intercept(crypto, 'hash', (proceed, [, data]) => noting(proceed(), data)),
  ]
  try {
    handleChallenge()
    return inputs
  } finally {
    for (const undo of undoings) undo()
  }
}
