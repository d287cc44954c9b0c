/** A row that has the hash of a replaced password must accept its stand-in. */
import { type Row, succeeded } from '../../format/journey.ts'
import { leavesOf, mapLeaves, mapMessage } from '../../format/leaves.ts'
import type { Draft } from '../exchange.ts'
import type { RowIndex } from '../rows.ts'
import type { FoundSecrets } from './find-secrets.ts'
import type { Secret } from './secret.ts'

export interface PasswordHasher {
  recognises(hash: string): boolean
  matches(hash: string, password: string): Promise<boolean>
  /** Hashes another password in the same way. */
  rehash(hash: string, password: string): Promise<string>
}

/** Hashing is slow by design. If no row shares a value with the request, all are tried only up to this many hashes. */
export const FEW_HASHES = 8

export async function rehashPasswords(
  { secrets, newHashes }: FoundSecrets,
  drafts: readonly Draft[],
  index: RowIndex,
  hashers: readonly PasswordHasher[],
): Promise<void> {
  const hasherOf = (text: string): PasswordHasher | undefined => hashers.find((hasher) => hasher.recognises(text))
  const hashesIn = (rows: readonly Row[]): Set<string> =>
    new Set(
      leavesOf((map) => mapLeaves(rows, 'row', map))
        .map(([value]) => String(value))
        .filter(hasherOf),
    )
  const tried = new Map<string, Set<Secret>>()
  const attempt = async (hash: string, password: Secret): Promise<void> => {
    if (newHashes.has(hash) || tried.get(hash)?.has(password) === true) return
    tried.set(hash, (tried.get(hash) ?? new Set<Secret>()).add(password))
    const hasher = hasherOf(hash)!
    if (await hasher.matches(hash, password.value)) newHashes.set(hash, await hasher.rehash(hash, password.standIn!))
  }
  let all: Set<string> | undefined
  // A login with the right password can be refused too, as that of an unverified user is.
  for (const { request } of hashers.length === 0 ? [] : drafts) {
    const sent = leavesOf((map) => mapMessage(request, map)).map(([value]) => String(value))
    const passwords = sent
      .flatMap((value) => secrets.get(value) ?? [])
      .filter(({ isPassword, standIn }) => isPassword && standIn !== undefined)
    if (passwords.length === 0) continue
    const named = hashesIn(sent.flatMap((value) => index.rowsWith(value)).map(({ row }) => row))
    all ??= hashesIn(index.rows.map(({ row }) => row))
    const candidates = named.size === 0 && all.size <= FEW_HASHES && succeeded(request) ? all : named
    for (const password of passwords) for (const hash of candidates) await attempt(hash, password)
  }
}
