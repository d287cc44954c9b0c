import type { Addresses } from '../messages/addresses.ts'
import type { Raft } from './raft.ts'
import type { Configuration, RaftContext } from './state.ts'

/** Registers the addresses that are new or changed in a configuration. */
export function introduceAdded(ctx: RaftContext, now: Configuration, before: Configuration): void {
  for (const [id, address] of Object.entries(now.addresses ?? {})) {
    const known = before.addresses?.[id]
    const hasChanged = address !== null && (known?.host !== address.host || known.port !== address.port)
    if (hasChanged && id !== ctx.self) ctx.introduce(id, address)
  }
}

/** Registers addresses, except for statically configured servers, whose configured address takes precedence. */
export function introduceUnknown({ ctx, known }: Raft, addresses: Addresses | undefined): void {
  if (addresses === undefined) return
  for (const [id, address] of Object.entries(addresses)) {
    if (address !== null && id !== ctx.self && !known.includes(id)) ctx.introduce(id, address)
  }
}
