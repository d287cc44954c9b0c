/**
 * Derives other requests from those of the operations. Two copies of one request write the same values, so an update
 * that one of them loses cannot be seen.
 */
import type { ArgumentEdit } from '../../results/operation-results.ts'
import { isSecretName } from '../../../sim/secrets/policy.ts'
import { type Argument, listArguments, otherValue, type Scalar } from '../data/arguments.ts'
import { distinct, minus } from '../data/lists.ts'
import { withDerivations } from '../data/spec.ts'
import { serialTrial, type Trial, type TrialResult } from '../data/trial.ts'
import { Comparer } from '../judge/comparer.ts'
import { Inconclusive, type Planning, STOPPED_EARLY, type Worlds } from '../run/worlds.ts'
import { succeeded } from './alone.ts'
import { type Knowledge, masksOf } from './learn.ts'
import { mentions, Profile } from './profile.ts'

export type RunTrials = (trials: readonly Trial[]) => Planning<ReadonlyMap<Trial, TrialResult>>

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
    const done = yield* runTrials(
      candidates.map(({ label, from }) => ({ ...serialTrial(label), waitMs: profile.waitMs([from]) })),
    )
    const results = [...done.values()]
    if (results.length < candidates.length) throw new Inconclusive([STOPPED_EARLY])
    const tried = candidates.map((candidate, index) => ({ ...candidate, single: results[index]! }))
    return tried.filter(({ from, edit, single }) => isUseful(profile, comparer, profile.single(from), single, edit))
  }

  const sentBodies = [...worlds.start.setupRequests, ...profile.singles.flatMap(({ requests }) => requests)].map(
    (request) => listArguments(request.arguments.body, ['body']),
  )
  const first = yield* attempt(
    labels.flatMap((label) => [...changeAll(profile, label), ...otherFields(profile, label, sentBodies)]),
  )
  const unchanged = labels.filter((label) => !first.some(({ from, edit }) => from === label && edit.change))
  const second = yield* attempt(unchanged.flatMap((label) => changeEach(profile, label)))
  const complete = labels.filter((label) => !first.some(({ from, edit }) => from === label && edit.add))
  const halves = yield* attempt(complete.flatMap((label) => splitInHalves(profile, label)))

  const kept = labels.flatMap((label) => [
    ...first.filter(({ from, edit }) => from === label && edit.change),
    ...first.filter(({ from, edit }) => from === label && edit.add).slice(0, 1),
    ...second.filter(({ from }) => from === label).slice(0, MAX_KEPT_SINGLE_CHANGES),
    ...halves.filter(({ from }) => from === label),
  ])
  worlds.derivations = Object.fromEntries(kept.map(({ label, from, edit }) => [label, { from, edit }]))
  const singles = [...profile.singles, ...kept.map(({ single }) => single)]
  return new Profile(withDerivations(profile.spec, worlds.derivations), { ...profile.observations, singles })
}

/** It must succeed and have an effect of its own, close enough to that of the original for the two to conflict. */
function isUseful(
  profile: Profile,
  comparer: Comparer,
  original: TrialResult,
  derived: TrialResult,
  { add }: ArgumentEdit,
): boolean {
  if (!succeeded(derived) || derived.crashes.length > 0) return false
  if ([profile.idle, original].some(({ changes }) => comparer.differences(derived.changes, changes).length === 0))
    return false
  // A service may ignore a field that it does not know.
  if (add !== undefined) return updatedColumns(derived).changed.some(({ value }) => isSameValue(value, add.value))
  const [ownRows, originalRows] = [derived, original].map(({ changes }) =>
    Object.values(changes.tables).flatMap(({ removed }) => removed),
  )
  return originalRows!.length === 0 || minus(originalRows!, ownRows!).length < originalRows!.length
}

/** Databases return some numbers as text, and booleans as 0 and 1. */
function isSameValue(one: Scalar, other: Scalar): boolean {
  const [ours, theirs] = [one, other].map((value) => (typeof value === 'boolean' ? Number(value) : value))
  return String(ours) === String(theirs) || (ours !== '' && theirs !== '' && Number(ours) === Number(theirs))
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

/** A request that sends every field cannot show that the service writes back the others as it has read them. */
function splitInHalves(profile: Profile, from: string): Candidate[] {
  const single = profile.single(from)
  const reads = profile.stepsOf(from).filter(({ effect }) => effect === 'read')
  const readsItsRow = Object.entries(single.changes.tables).some(
    ([table, { removed }]) => removed.length > 0 && reads.some((step) => mentions(step, table)),
  )
  const { changed } = updatedColumns(single)
  const sent = listArguments(single.requests[0]!.arguments.body, ['body'])
  const stored = sent.filter(({ value }) => changed.some((column) => isSameValue(column.value, value)))
  // Removing an item would leave a hole in its list.
  const fields = stored.map(({ field }) => field).filter((field) => !field.some((name) => /^\d+$/.test(name)))
  if (!readsItsRow || fields.length < 2) return []
  const middle = Math.ceil(fields.length / 2)
  return [
    { from, label: `${from} (first half)`, edit: { remove: fields.slice(middle) } },
    { from, label: `${from} (second half)`, edit: { remove: fields.slice(0, middle) } },
  ]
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
 * Requests that update another field of the same row. A field belongs to that row if the row holds its value, or if
 * another request has sent it together with the field that this one changes.
 */
function otherFields(profile: Profile, from: string, sentBodies: readonly (readonly Argument[])[]): Candidate[] {
  const single = profile.single(from)
  const own = listArguments(single.requests[0]!.arguments.body, ['body'])
  const { changed, kept } = updatedColumns(single)
  const isIn = (columns: readonly Argument[], { value }: Argument): boolean =>
    columns.some((column) => isSameValue(column.value, value))
  const remove = own.filter((argument) => isIn(changed, argument)).map(({ field }) => field)
  if (remove.length === 0) return []

  const parent = remove[0]!.slice(0, -1)
  const isStoredAsObject = changed.some(({ field }) => field.at(-2) === parent.at(-1))
  const stored = [...sentBodies.flat(), ...listArguments(single.calls[0]!.body), ...kept].filter((field) =>
    isIn(kept, field),
  )
  const companions = sentBodies.filter(
    (body) =>
      minus(
        remove,
        body.map(({ field }) => field),
      ).length < remove.length,
  )
  const known = [...stored, ...companions.flat()]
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
