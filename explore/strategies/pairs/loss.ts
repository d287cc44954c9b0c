import { NOTED } from '../../../sim/faults/faults.ts'
import { type Draft, sample, toMicros, type Unnumbered } from '../../faults/draft.ts'
import { offeredKinds } from '../../faults/fault-menu.ts'

/** Permanently damages one server late in the fault phase, once it holds data. */
export function permanentLoss(draft: Draft): readonly Unnumbered[] {
  const ways = [halfCutOff(draft), withoutDisk(draft)].filter((way) => way !== undefined)
  return ways.length === 0 ? [] : [draft.random.pick(ways)]
}

/** Cuts one direction of the leader's links at the end of the fault phase, when no later fault will depose it. */
function halfCutOff({ servers, random, subject }: Draft): Unnumbered | undefined {
  const { menu, calmAtMs } = subject
  if (menu.leads === undefined || menu.partialCutsForGood !== true || menu.cutsForGood === false) return undefined
  if (!offeredKinds(subject).includes('one-way-partition')) return undefined
  const some = sample(random, servers, servers.length - random.integer(0, 1))
  const [from, to] = random.chance(0.5) ? [some, [NOTED]] : [[NOTED], some]
  const atMs = toMicros(0.98 * calmAtMs)
  return { kind: 'one-way-partition', from, to, atMs, forMs: calmAtMs, forGood: true, when: { note: menu.leads } }
}

function withoutDisk({ servers, random, subject }: Draft): Unnumbered | undefined {
  const node = random.pick(servers)
  const { role } = subject.nodes.find(({ id }) => id === node)!
  if (subject.menu.emptyDiskRoles?.includes(role) !== true || !offeredKinds(subject).includes('kill')) return undefined
  const atMs = toMicros((0.5 + 0.45 * random.float()) * subject.calmAtMs)
  return { kind: 'kill', node, disk: 'empty', atMs, restartAfterMs: random.pick([2, 20, 100]) }
}
