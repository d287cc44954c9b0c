/**
 * Derives other requests from those of the operations. Two copies of one request write the same values, so an update
 * that one of them loses cannot be seen.
 */
import type { ArgumentEdit } from '../../../checks/operation-results.ts'
import { isSecretName } from '../../../reports/activity/secrets.ts'
import { type Argument, listArguments, otherValue } from '../data/arguments.ts'
import { distinct, minus, unique } from '../data/lists.ts'
import { pathOf } from '../data/paths.ts'
import { withDerivations } from '../data/spec.ts'
import { serialTrial, type Trial, type TrialResult } from '../data/trial.ts'
import { Comparer } from '../judge/comparer.ts'
import { Inconclusive, type Planning, STOPPED_EARLY, type Worlds } from '../run/worlds.ts'
import { succeeded } from './alone.ts'
import { type Knowledge, masksOf } from './learn.ts'
import { Profile } from './profile.ts'

export type RunTrials = (trials: readonly Trial[]) => Planning<readonly TrialResult[]>

interface Candidate {
  readonly from: string
  readonly label: string
  readonly edit: ArgumentEdit
}

/** Each candidate costs a serial trial. Each one that is kept costs as many trials as a pair of operations. */
const MAX_OTHER_FIELDS = 3
const MAX_SINGLE_CHANGES = 6
const MAX_KEPT_SINGLE_CHANGES = 2

/** Returns the profile with the derived requests that succeed alone, and registers those in `worlds`. */
export function* deriveRequests(worlds: Worlds, knowledge: Knowledge, runTrials: RunTrials): Planning<Profile> {
  const { profile } = knowledge
  const comparer = new Comparer(profile.spec, masksOf(knowledge))
  const labels = profile.labels.filter(
    (label) => profile.spec.operations[label]!.derivesArguments && profile.single(label).requests.length === 1,
  )
  function* attempt(candidates: readonly Candidate[]): Planning<readonly (Candidate & { single: TrialResult })[]> {
    const derivations = candidates.map(({ label, from, edit }) => [label, { from, edit }] as const)
    worlds.derivations = { ...worlds.derivations, ...Object.fromEntries(derivations) }
    const results = yield* runTrials(
      candidates.map(({ label, from }) => ({ ...serialTrial(label), waitMs: profile.waitMs([from]) })),
    )
    if (results.length < candidates.length) throw new Inconclusive([STOPPED_EARLY])
    const tried = candidates.map((candidate, index) => ({ ...candidate, single: results[index]! }))
    return tried.filter(({ from, edit, single }) => isUseful(profile, comparer, profile.single(from), single, edit))
  }

  const sentFields = [...worlds.start.setupRequests, ...profile.singles.flatMap(({ requests }) => requests)].flatMap(
    (request) => listArguments(request.arguments.body, ['body']),
  )
  const first = yield* attempt(
    labels.flatMap((label) => [...changeAll(profile, label), ...otherFields(profile, label, sentFields)]),
  )
  const unchanged = labels.filter((label) => !first.some(({ from, edit }) => from === label && edit.change))
  const second = yield* attempt(unchanged.flatMap((label) => changeEach(profile, label)))

  const kept = labels.flatMap((label) => [
    ...first.filter(({ from, edit }) => from === label && edit.change),
    ...first.filter(({ from, edit }) => from === label && edit.add).slice(0, 1),
    ...second.filter(({ from }) => from === label).slice(0, MAX_KEPT_SINGLE_CHANGES),
  ])
  worlds.derivations = Object.fromEntries(kept.map(({ label, from, edit }) => [label, { from, edit }]))
  const singles = [...profile.singles, ...kept.map(({ single }) => single)]
  return new Profile(withDerivations(profile.spec, worlds.derivations), { ...profile.observations, singles })
}

/** It must succeed, have an effect of its own, and change one of the rows that the original changes, if there are any. */
function isUseful(
  profile: Profile,
  comparer: Comparer,
  original: TrialResult,
  derived: TrialResult,
  edit: ArgumentEdit,
): boolean {
  if (!succeeded(derived) || derived.crashes.length > 0) return false
  const [ownPaths, originalPaths] = [derived, original].map(({ changes }) =>
    comparer.differences(changes, profile.idle.changes).map(pathOf),
  )
  if (ownPaths!.length === 0 || comparer.differences(derived.changes, original.changes).length === 0) return false
  if (edit.add !== undefined && minus(unique(ownPaths!), originalPaths!).length === 0) return false
  const [ownRows, originalRows] = [derived, original].map(({ changes }) =>
    Object.values(changes.tables).flatMap(({ removed }) => removed),
  )
  return originalRows!.length === 0 || minus(originalRows!, ownRows!).length < originalRows!.length
}

function argumentsOf(profile: Profile, label: string): readonly Argument[] {
  const { query, body } = profile.single(label).requests[0]!.arguments
  return listArguments({ query, body })
}

function changeAll(profile: Profile, from: string): Candidate[] {
  const change = argumentsOf(profile, from).map(({ field }) => field)
  return change.length === 0 ? [] : [{ from, label: `${from} (other values)`, edit: { change } }]
}

/** For requests in which some value must stay, such as an id or one of a fixed set. The end of the path is one too. */
function changeEach(profile: Profile, from: string): Candidate[] {
  const { requests, changes } = profile.single(from)
  const { path } = requests[0]!.arguments
  const all = argumentsOf(profile, from)
  const fields = all.length > 1 ? all.slice(0, MAX_SINGLE_CHANGES).map(({ field }) => field) : []
  const updatesRows = Object.values(changes.tables).some(({ removed }) => removed.length > 0)
  // The first segment is empty, and the second names the resource.
  const lastSegment = updatesRows && path.length > 2 ? [['path', String(path.length - 1)]] : []
  return [...fields, ...lastSegment].map((field) => ({
    from,
    label: `${from} (other ${field.join('.')})`,
    edit: { change: [field] },
  }))
}

/** The columns of the rows that a call updates, split into those that it changes (new values) and the others. */
export function updatedColumns({ changes }: TrialResult): { changed: readonly Argument[]; kept: readonly Argument[] } {
  const updates = Object.values(changes.tables).filter(({ removed, added }) => removed.length > 0 && added.length > 0)
  const columns = updates.flatMap(({ key, removed, added }) => {
    const before = removed.flatMap((row) => listArguments(row))
    const after = added.flatMap((row) => listArguments(row)).filter(({ field }) => !key.includes(field[0]!))
    const changed = minus(after, before)
    return after.map((column) => ({ column, isChanged: changed.includes(column) }))
  })
  return {
    changed: columns.filter(({ isChanged }) => isChanged).map(({ column }) => column),
    kept: columns.filter(({ isChanged }) => !isChanged).map(({ column }) => column),
  }
}

/**
 * Requests that update another field of the same row. A field belongs to that row if another request sent, or the
 * response shows, a value that the row holds.
 */
function otherFields(profile: Profile, from: string, sentFields: readonly Argument[]): Candidate[] {
  const single = profile.single(from)
  const own = listArguments(single.requests[0]!.arguments.body, ['body'])
  const { changed, kept } = updatedColumns(single)
  const isIn = (columns: readonly Argument[], { value }: Argument): boolean =>
    columns.some((column) => String(column.value) === String(value))
  const remove = own.filter((argument) => isIn(changed, argument)).map(({ field }) => field)
  if (remove.length === 0) return []

  const parent = remove[0]!.slice(0, -1)
  const isStoredAsObject = changed.some(({ field }) => field.at(-2) === parent.at(-1))
  const known = [...sentFields, ...listArguments(single.calls[0]!.body), ...kept].filter((field) => isIn(kept, field))
  // An object that is stored whole accepts any field, so only those that it already has are used.
  const isSibling = ({ field }: Argument): boolean => !isStoredAsObject || field.at(-2) === parent.at(-1)
  const siblings = known.filter(isSibling).map(({ field, value }) => ({ name: field.at(-1)!, value }))
  // The new value is stored in tokens and shown in reports.
  const unused = siblings.filter(({ name }) => !isSecretName(name) && !own.some(({ field }) => field.at(-1) === name))
  const names = distinct(unused.map(({ name }) => name)).slice(0, MAX_OTHER_FIELDS)
  return names.map((name) => {
    const value = otherValue(unused.find((sibling) => sibling.name === name)!.value)
    return { from, label: `${from} (with ${name})`, edit: { remove, add: { field: [...parent, name], value } } }
  })
}
