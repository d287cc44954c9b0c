import { canonical, samePlain } from '../../../checks/plain.ts'
import {
  afterwards,
  type Breach,
  type ClusterView,
  eventually,
  type EventuallyProperty,
  type HistoryProperty,
  sometimes,
  type SometimesProperty,
} from '../../../checks/property.ts'
import type { History, Operation } from '../../../checks/history.ts'
import type { Change, Document } from '../document.ts'
import type { ReplicaState } from '../replica.ts'
import { valueOf } from '../types/counter.ts'

function replicasOf(view: ClusterView): ClusterView['nodes'] {
  return view.nodes.filter(({ role, up }) => role === 'server' && up)
}

function documents(view: ClusterView): readonly Document[] {
  return replicasOf(view).map(({ state }) => (state as ReplicaState).document)
}

/** All replicas converge, regardless of delivery order, including on changes made after the faults ended. */
export const replicasAgree: EventuallyProperty = eventually('replicas agree', (view) => {
  const all = documents(view)
  const other = all.findIndex((document) => !samePlain(all[0], document))
  if (other < 0) return undefined
  const field = (['likes', 'title', 'tags'] as const).find((name) => !samePlain(all[0]![name], all[other]![name]))!
  const [first, second] = [0, other].map(
    (index) => `${replicasOf(view)[index]!.id} has ${canonical(all[index]![field])}`,
  )
  return `the replicas differ in ${field}: ${first}, but ${second}`
})

const changeOf = ({ input }: Operation): Change => input as Change
const isLost = ({ outcome }: Operation): boolean => outcome === 'fail'

/** The converged document reflects every acknowledged change. Skipped if the replicas still differ. */
export const nothingLost: HistoryProperty = afterwards('no change is lost', (history, view) => {
  const [document, ...others] = documents(view)
  if (document === undefined || others.some((other) => !samePlain(document, other))) return undefined
  return wrongLikes(history, document) ?? missingTag(history, document) ?? wrongTitle(history, document)
})

/** Checks the `likes` counter. An increment with an unknown outcome may or may not be counted. */
function wrongLikes(history: History, { likes }: Document): Breach | undefined {
  let [least, most] = [0, 0]
  for (const operation of history) {
    const change = changeOf(operation)
    if (change.action !== 'like' || isLost(operation)) continue
    const isSure = operation.outcome === 'ok'
    if (isSure || change.by < 0) least += change.by
    if (isSure || change.by > 0) most += change.by
  }
  const value = valueOf(likes)
  if (value >= least && value <= most) return undefined
  return { summary: `the likes are ${value}, and ${least === most ? least : `${least} to ${most}`} were given` }
}

/** Checks that the title comes from a rename. `contentsMatchHistory` checks that the right rename won. */
function wrongTitle(history: History, { title }: Document): Breach | undefined {
  const renames = history.filter((operation) => changeOf(operation).action === 'rename' && !isLost(operation))
  if (renames.some(({ input }) => samePlain(input, { action: 'rename', title: title.value }))) return undefined
  if (title.value === '' && renames.every(({ outcome }) => outcome !== 'ok')) return undefined
  return { summary: `the title is "${title.value}", which no client wrote` }
}

/** Finds an added tag that is missing. Only a removal that ended after the addition began can explain that. */
function missingTag(history: History, { tags }: Document): Breach | undefined {
  const removed = history.filter((operation) => changeOf(operation).action === 'untag' && !isLost(operation))
  for (const operation of history) {
    const change = changeOf(operation)
    if (change.action !== 'tag' || operation.outcome !== 'ok' || tags.items.has(change.tag)) continue
    const isExplained = removed.some((other) => {
      const { tag } = changeOf(other) as { readonly tag: string }
      return tag === change.tag && (other.outcome !== 'ok' || other.returnedAtMs > operation.invokedAtMs)
    })
    if (!isExplained) return { summary: `the tag ${change.tag} is missing`, operations: [operation.id] }
  }
  return undefined
}

/** Coverage properties. A passing sweep means little unless it reached these situations. */
export const replicaSightings: readonly SometimesProperty[] = [
  sometimes('two replicas were renamed at the same count', (view, _memory, changed) => {
    if (changed.role !== 'server') return false
    const own = (changed.state as ReplicaState | undefined)?.document.title
    return own !== undefined && documents(view).some(({ title }) => title.time === own.time && title.by !== own.by)
  }),
]
