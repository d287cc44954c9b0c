import { NOTED } from '../../../sim/faults/faults.ts'
import { type Draft, sample, toMicros, type Unnumbered } from '../../faults/draft.ts'
import { offeredKinds } from '../../faults/fault-menu.ts'

/** One server is lost for good, late in the storm, when there is something to lose. */
export function oneLostForGood(draft: Draft): readonly Unnumbered[] {
  const ways = [halfCutOff(draft), withoutDisk(draft)].filter((way) => way !== undefined)
  return ways.length === 0 ? [] : [draft.random.pick(ways)]
}

/** Whoever leads as the storm ends loses one direction of its links, and no further fault takes it away altogether. */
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
