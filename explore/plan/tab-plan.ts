/** Plans that close, reload and freeze browser tabs, and take them offline. */
import { type Fault, type FaultKind, NOTED } from '../../sim/faults/faults.ts'
import { TAB_FAULT_KINDS } from '../../sim/faults/tab-faults.ts'
import type { Millis, NodeId, Random } from '../../sim/machine/machine.ts'
import { independentStream } from '../../sim/random/random.ts'
import { type PlanSubject, toMicros, type Unnumbered } from '../faults/draft.ts'
import { withoutSpared } from '../faults/fault-menu.ts'
import { allowedKinds } from '../faults/step-faults.ts'
import type { RunPlan } from '../result.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { subjectOf } from '../scenario/topology.ts'
import type { StrategyName } from '../strategies/names.ts'
import { moveRecovery } from './step-plan.ts'

/** To a tab, a pause is a long task that blocks it without any event. */
const KINDS = [...TAB_FAULT_KINDS, 'pause'] as const
type Kind = (typeof KINDS)[number]

/** Beside a server, the other runs keep the faults of the network and of the server. */
const SHARE_BESIDE_SERVERS = 0.6
/** Few faults, because each new page can repair what an earlier fault has broken. */
const FAULT_COUNTS = [1, 1, 2, 2, 3, 5] as const
/** Lengths that exceed a poll, a heartbeat, and the usual lifetimes of locks in storage. Each is stretched by up to two. */
const SCALES_MS = [60, 300, 1200, 1200, 3000, 6000] as const
/** Most faults directly follow their step. The others let the tab's next few tasks or a request run first. */
const MAX_AFTER_STEP_MS = [0, 0, 1, 20] as const
/** Most faults follow a step. The others come near an action, or at any time. */
const CHANCE_OF_STEP = 0.7
/** A fault this long before an action makes the action meet the handover to another tab. */
const AROUND_ACTION_MS = 50
/** Browsers discard tabs and lose processes less often than users close tabs. */
const CHANCE_OF_ABRUPT_CLOSE = 0.3
/** In this share of runs the user is away, and the browser freezes all tabs. Sessions and leases expire meanwhile. */
const CHANCE_OF_ABSENCE = 0.15

type Aim = Pick<Fault, 'atMs' | 'when'> & { readonly node: NodeId }

interface TabChoice {
  readonly strategy?: StrategyName | undefined
  readonly nemesis?: readonly FaultKind[] | undefined
}

/** Adds faults of tabs to a plan that has none. Undefined if this run should get the general faults instead. */
export function aimAtTabs(scenario: Scenario, quiet: RunPlan, { strategy, nemesis }: TabChoice): RunPlan | undefined {
  const { seed, settings, calmAtMs } = quiet
  const subject = withoutSpared({ ...subjectOf(scenario, seed, settings), calmAtMs, nemesis })
  const allowed = allowedKinds(subject)
  const kinds = KINDS.filter((kind) => allowed.includes(kind) && listTargets(subject, kind).length > 0)
  const random = independentStream(seed, `tabs ${strategy ?? 'default'}`)
  const hasServers = subject.nodes.some(({ browser }) => browser === undefined)
  const hasOtherKinds = allowed.some((kind) => !kinds.includes(kind as Kind))
  if (kinds.length === 0 || (hasServers && hasOtherKinds && !random.chance(SHARE_BESIDE_SERVERS))) return undefined
  if (kinds.includes('freeze') && random.chance(CHANCE_OF_ABSENCE))
    return { ...quiet, faults: freezeAll(quiet, subject, random) }
  const faults = Array.from({ length: random.pick(FAULT_COUNTS) }, (_, index) => {
    const kind = random.pick(kinds)
    const drawnMs = Math.round(random.pick(SCALES_MS) * (1 + random.float()))
    const forMs = Math.min(drawnMs, subject.menu.bounds?.outageMs ?? Infinity)
    const aim = drawAim(scenario, quiet, listTargets(subject, kind), random)
    return { ...createFault(kind, aim, forMs, random), id: index + 1 } as Fault
  })
  // A triggered fault may begin at any time of the fault phase, and must not be cut short by its end.
  const longestMs = Math.max(...faults.map((fault) => ('forMs' in fault ? fault.forMs : 0)))
  return moveRecovery({ ...quiet, faults: faults.sort((a, b) => a.atMs - b.atMs) }, calmAtMs + longestMs)
}

/** The tabs resume together, just as the user acts. */
function freezeAll(plan: RunPlan, subject: PlanSubject, random: Random): readonly Fault[] {
  const endMs = 1 + random.pick([...listActionTimesMs(plan), plan.calmAtMs / 2])
  const forMs = Math.min(Math.ceil(random.float() * (endMs - 1)), subject.menu.bounds?.outageMs ?? Infinity)
  const atMs = toMicros(endMs - forMs)
  return listTargets(subject, 'freeze').map((node, index) => ({ id: index + 1, kind: 'freeze', node, atMs, forMs }))
}

function listActionTimesMs({ operations, calmAtMs }: RunPlan): readonly Millis[] {
  return operations.map(({ atMs }) => atMs).filter((atMs) => atMs > 0 && atMs < calmAtMs)
}

function listTargets({ nodes, menu }: PlanSubject, kind: Kind): readonly NodeId[] {
  const tabs = nodes.filter(
    ({ browser, role }) => browser !== undefined && (menu.roles?.[kind]?.includes(role) ?? true),
  )
  return tabs.map(({ id }) => id)
}

function drawAim(scenario: Scenario, plan: RunPlan, targets: readonly NodeId[], random: Random): Aim {
  const steps = [...scenario.asyncNodes!.countTabSteps!()]
  if (steps.length > 0 && random.chance(CHANCE_OF_STEP)) {
    const [note, count] = random.pick(steps)
    // Early occurrences are likelier, because elections and first loads are among them.
    const occurrence = random.integer(1, random.integer(1, count + 1))
    const { nodes } = subjectOf(scenario, plan.seed, plan.settings)
    const spares = nodes.map(({ id }) => id).filter((id) => !targets.includes(id))
    const atMs = toMicros(random.float() * random.pick(MAX_AFTER_STEP_MS))
    return { node: NOTED, atMs, when: { note, occurrence, spares } }
  }
  const actionsMs = listActionTimesMs(plan)
  const nearMs = actionsMs.length > 0 && random.chance(0.5) ? random.pick(actionsMs) : random.float() * plan.calmAtMs
  return { node: random.pick(targets), atMs: toMicros(Math.max(1, nearMs - random.float() * AROUND_ACTION_MS)) }
}

function createFault(kind: Kind, aim: Aim, forMs: Millis, random: Random): Unnumbered {
  if (kind === 'reload') return { kind, ...aim }
  if (kind !== 'close') return { kind, ...aim, forMs }
  return { kind, ...aim, restartAfterMs: forMs, ...(random.chance(CHANCE_OF_ABRUPT_CLOSE) && { abrupt: true }) }
}
