import type { DhtBug } from './bug.ts'
import { fileBugs, uncheckedFiles } from './files.ts'
import { literatureBugs } from './literature.ts'
import { publishedHoles } from './published.ts'
import { wastefulDesigns } from './wasteful.ts'
import { type BugOption, findBug } from '../../planted-bug.ts'
import { type DhtConfiguration, dhtNode } from '../node.ts'

export type { DhtBug } from './bug.ts'

const unconfirmedReads: DhtBug = {
  id: 'no-read-confirmation',
  about: 'A read trusts fallbacks that handed the value over after the primaries had answered',
  violates: 'an answer holds every acknowledged write',
  rarity: 'rare',
  rules: {},
  options: { confirmsReads: false },
}

const forgottenMembers: DhtBug = {
  id: 'forgets-removed',
  about: 'A restarted node refuses the handover of a node that was removed as dead and has returned',
  violates: 'a removed node that returns brings its keys back',
  rarity: 'common',
  clientRarity: 'rare',
  rules: {},
  options: { introducesRemoved: false },
}

/** The planted DHT bugs, sorted by id. */
export const dhtBugs: readonly DhtBug[] = [
  ...literatureBugs,
  ...publishedHoles,
  unconfirmedReads,
  forgottenMembers,
].sort((one, other) => (one.id < other.id ? -1 : 1))

/** Resolves `bug` to the arguments of `dhtNode` and `setupOf`. */
export function plantDhtBug({ bug, ...configuration }: DhtConfiguration & BugOption): Parameters<typeof dhtNode> {
  const planted = findBug([...dhtBugs, ...fileBugs, uncheckedFiles, ...wastefulDesigns], bug)
  return [{ ...configuration, ...planted?.options }, planted?.rules]
}

export function dhtNodeWithBug(configuration: DhtConfiguration & BugOption): ReturnType<typeof dhtNode> {
  return dhtNode(...plantDhtBug(configuration))
}
