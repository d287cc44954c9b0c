import type { Addresses } from '../messages/addresses.ts'
import type { Raft } from './raft.ts'
import type { Configuration, RaftContext } from './state.ts'

/** A configuration counts from now on; what its log tells of addresses, and did not before, is news. */
export function introduceAdded(ctx: RaftContext, now: Configuration, before: Configuration): void {
  for (const [id, address] of Object.entries(now.addresses ?? {})) {
    const known = before.addresses?.[id]
    const isNews = address !== null && (known?.host !== address.host || known.port !== address.port)
    if (isNews && id !== ctx.self) ctx.introduce(id, address)
  }
}

/** What people have written down of a server goes before what was heard of it some time. */
export function introduceUnknown({ ctx, known }: Raft, addresses: Addresses | undefined): void {
  if (addresses === undefined) return
  for (const [id, address] of Object.entries(addresses)) {
    if (address !== null && id !== ctx.self && !known.includes(id)) ctx.introduce(id, address)
  }
}
