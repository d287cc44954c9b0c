import { randomInt } from 'node:crypto'
import { settledDisks } from '../../nodes/dht/membership/founding.ts'
import { drawIdentity } from '../../nodes/dht/membership/identity.ts'
import type { Member } from '../../nodes/dht/messages/member.ts'
import { NOTHING, type Siblings, write } from '../../nodes/versions/siblings.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { independentStream } from '../../sim/random/random.ts'
import type { BackupEntry } from '../cluster/backup-file.ts'

/** The disks of a new ring that holds these entries, by URL. */
export function restoredDhtDisks(
  nodes: readonly { readonly name: NodeId; readonly url: string }[],
  entries: readonly BackupEntry[],
  tokens: number,
  replicas: number,
): ReadonlyMap<NodeId, ReadonlyMap<string, Uint8Array>> {
  const random = independentStream(randomInt(2 ** 47))
  const members = nodes.map(({ name, url }): Member => ({ ...drawIdentity(random, tokens, name), uri: url }))
  // Use a new writer name, so that a vector clock read from the old ring cannot supersede restored values.
  const writer = `restore-${members[0]!.id.slice(0, 8)}`
  const items = entries.map(([key, ...values]) => ({
    key,
    siblings: values.reduce<Siblings>((known, value) => write(known, new Map(), writer, value), NOTHING),
  }))
  return settledDisks(members, items, { replicas, foundedAtMs: Date.now() })
}
