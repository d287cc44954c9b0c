/** Presents one state of a journey as a check of operations. */
import type { FindingJourney } from '../../results/journey-results.ts'
import type { Operation, Spec } from '../../search/data/spec.ts'
import { specOf } from '../../search/options.ts'
import type { ScriptRun } from '../../script/script-run.ts'
import type { Simulation } from '../../script/types.ts'
import { redirectOf } from '../format/routes.ts'
import type { Catalogue } from './catalogue.ts'
import type { StatePlan } from './cover.ts'
import { Player, type Subject, WARM_UP_MS } from './player.ts'

interface Context {
  readonly player: Player
  /** What the user's `setup` returned. */
  readonly own: unknown
}

/** The options that are the same in all states. */
export function commonSpec({ setup }: Pick<Subject, 'setup'>): Spec {
  return specOf({ ...setup, operations: {} })
}

/** Planning needs no `run`, because it does not call `setup`. */
export function stateSpec(subject: Subject, plan: StatePlan, run?: ScriptRun): Spec {
  const { observe, retryable = [], deriveArguments = true } = subject.setup
  const operations = plan.operations.map(
    ({ label, choice: planned, derivesArguments, redirect }): [string, Operation] => {
      const { route, request } = subject.catalogue.entry(planned)
      const hasKey = Object.keys(request.headers ?? {}).some((name) => /^(?:x-)?idempotency-key$/i.test(name))
      const operation: Operation = {
        name: route,
        run: async (context) => {
          const { player } = context as Context
          const response = await player.send(player.messageOf(planned))
          // A redirect to another page, such as that of the login, acknowledges nothing.
          const target = redirectOf(response.status, response.headers.get('location'))
          if (target !== undefined && target !== redirect) throw new Error(`${response.status} to ${target}`)
          return response
        },
        expectedStatus: planned.expectedStatus,
        isRead: false,
        isRetryable: hasKey || retryable.includes(route),
        isOrderFree: false,
        derivesArguments: deriveArguments && derivesArguments,
      }
      return [label, operation]
    },
  )
  const setup = async (sim: Simulation): Promise<Context> => {
    await sim.sleep(WARM_UP_MS)
    const player = new Player(subject, run!, plan.journey)
    const own = await player.begin(sim)
    await player.playAll(plan.prefix)
    await player.repeatAll(plan.repeats)
    return { player, own }
  }
  const alone = plan.operations.filter(({ isCheckedAlone }) => isCheckedAlone).map(({ label }) => label)
  return {
    ...commonSpec(subject),
    setup,
    ...(observe && { observe: (context: unknown, sim: Simulation) => observe((context as Context).own, sim) }),
    operations: Object.fromEntries(operations),
    scope: { alone, pairs: plan.pairs, pairsOfUsers: plan.pairsOfUsers },
  }
}

/** `labels` are those of a finding's trial. */
export function findingJourneyOf(catalogue: Catalogue, plan: StatePlan, labels: readonly string[]): FindingJourney {
  const { journey, prefix, repeats, operations } = plan
  const requestAt = (index: number): FindingJourney['before'][number] => ({
    route: catalogue.entry({ journey, index }).route,
    position: index + 1,
  })
  return {
    journey,
    hasFixture: catalogue.journey(journey).fixtures !== undefined,
    before: prefix.map(requestAt),
    ...(repeats && { repeated: repeats.map(requestAt) }),
    operations: operations
      .filter(({ label }) => labels.includes(label))
      .map(({ label, choice: planned }) => ({
        label,
        journey: planned.journey,
        position: planned.index + 1,
        ...(planned.variation && { variation: planned.variation.kind }),
      })),
  }
}
