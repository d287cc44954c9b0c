import type { DhtBug } from './bug.ts'
import { fileBugs, uncheckedFiles } from './files.ts'
import { literatureBugs } from './literature.ts'
import { publishedHoles } from './published.ts'
import { wastefulDesigns } from './wasteful.ts'
import { type BugOption, findBug } from '../../planted-bug.ts'
import { drop } from '../state/contents.ts'
import { type DhtConfiguration, dhtNode } from '../node.ts'

export type { DhtBug } from './bug.ts'

const unconfirmedReads: DhtBug = {
  id: 'no-read-confirmation',
  about: 'A read trusts fallbacks that handed the value over after the primaries had answered',
  violates: 'an answer holds every acknowledged write',
  rarity: 'rare',
  rules: { confirmsReads: false },
}

const forgottenMembers: DhtBug = {
  id: 'forgets-removed',
  about: 'A restarted node refuses the handover of a node that was removed as dead and has returned',
  violates: 'a removed node that returns brings its keys back',
  rarity: 'common',
  clientRarity: 'rare',
  rules: { introducesRemoved: false },
}

const repeatedWrites: DhtBug = {
  id: 'repeats-writes',
  about: 'A forwarded write goes to a second coordinator if the first is slow, and both store it',
  violates: 'an answer holds nothing that was replaced; an answer holds every acknowledged write',
  rarity: 'common',
  rules: { mayRepeat: () => true },
}

const localContexts: DhtBug = {
  id: 'one-replica-context',
  about: 'A write without a context replaces only the values that one replica has',
  violates: 'an answer holds nothing that was replaced',
  rarity: 'common',
  rules: { knowsEveryWrite: () => true },
}

const growingContexts: DhtBug = {
  id: 'growing-context',
  about: 'A node becomes a new writer whenever it collects a tombstone, and no clock is ever shortened',
  violates: 'bounded',
  rarity: 'rare',
  rules: { dropTombstone: (dht, position) => drop(dht, position, 'drop') },
  options: { maxOldWriters: Infinity },
}

/** The planted DHT bugs, sorted by id. */
export const dhtBugs: readonly DhtBug[] = [
  ...literatureBugs,
  ...publishedHoles,
  unconfirmedReads,
  forgottenMembers,
  repeatedWrites,
  localContexts,
  growingContexts,
].sort((one, other) => (one.id < other.id ? -1 : 1))

/** Resolves `bug` to the arguments of `dhtNode` and `setupOf`. */
export function plantDhtBug({ bug, ...configuration }: DhtConfiguration & BugOption): Parameters<typeof dhtNode> {
  const planted = findBug([...dhtBugs, ...fileBugs, uncheckedFiles, ...wastefulDesigns], bug)
  return [{ ...configuration, ...planted?.options }, planted?.rules]
}

export function dhtNodeWithBug(configuration: DhtConfiguration & BugOption): ReturnType<typeof dhtNode> {
  return dhtNode(...plantDhtBug(configuration))
}
