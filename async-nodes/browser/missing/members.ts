/** The members that Chromium has and a tab lacks. */
import { AMBIGUOUS_MEMBERS, MISSING_MEMBERS } from './census.ts'

const toSet = (names: string): ReadonlySet<string> => new Set(names.split(/\s+/))
const MEMBERS = new Map(Object.entries(MISSING_MEMBERS).map(([owner, names]) => [owner, toSet(names)]))
const ALL_MEMBERS = toSet(Object.values(MISSING_MEMBERS).join(' '))
const AMBIGUOUS = toSet(AMBIGUOUS_MEMBERS)
const GENERAL_NODES = new Set(['Document', 'Element', 'HTMLElement'])

/** A role can do without these, so the comparison with Chromium does not show them. */
export const OF_INDEXED_DB = /^(?:indexedDB|IDB\w+)$/
export const INTERFACES: readonly string[] = [...MEMBERS.keys()]

export function isMissingIn(owner: string, member: string): boolean {
  return MEMBERS.get(owner)?.has(member) === true || (owner === 'Window' && OF_INDEXED_DB.test(member))
}

export function isMissingAnywhere(member: string): boolean {
  return ALL_MEMBERS.has(member) || OF_INDEXED_DB.test(member)
}

/**
 * Whether code that asks an unknown node for this name means the member. Vue asks each element for its attributes, and an
 * inline handler for its variables, so a plain word such as `track` is more likely one of those.
 */
export function isTelling(owner: string, member: string): boolean {
  return !AMBIGUOUS.has(member) && (GENERAL_NODES.has(owner) || /[A-Z]/.test(member))
}
