/** Makes a loop that uses the DOM reach the limit on steps about as soon as one that only computes. */
import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { running } from '../../../nodejs/host/current.ts'
import { Program } from '../../../nodejs/host/program.ts'

/** Where the versions of jsdom keep their interfaces. With any other, such a loop only takes longer to be reported. */
const FOLDERS = ['lib/jsdom/living/generated', 'lib/generated/idl']
const INTERFACES = ['Node', 'Document', 'Element', 'HTMLElement']
/** A call of the DOM costs as much as this many iterations without one. */
const STEPS_PER_USE = 200
/** The module with the check that all interfaces share, in the versions that have one. */
const SHARED_CHECKS = 'lib/generated/idl/webidl2js-internals.js'
const INTERFACE_NAME_ARGUMENT = 3

type Checks = Record<string, ((...items: unknown[]) => unknown) | undefined>

const counted = new WeakSet<Checks>()
let isCounting = true

/** Runs Petrel's own use of the DOM uncounted. At the limit it would have no line of the page to report. */
export function withoutDomSteps(work: () => void): void {
  const wasCounting = isCounting
  isCounting = false
  try {
    work()
  } finally {
    isCounting = wasCounting
  }
}

/**
 * Each member of an interface begins with a check of its receiver, before it has changed anything. Only the first call in
 * each iteration counts, so code without loop counters, such as Testing Library, is free.
 */
export function countDomSteps(jsdomFolder: string): void {
  for (const folder of FOLDERS)
    for (const name of INTERFACES) countCalls(join(jsdomFolder, folder, `${name}.js`), 'is', () => true)
  const isOfDom = (items: readonly unknown[]): boolean => INTERFACES.includes(items[INTERFACE_NAME_ARGUMENT] as string)
  countCalls(join(jsdomFolder, SHARED_CHECKS), 'requireImplForWrapper', isOfDom)
}

function countCalls(file: string, name: string, counts: (items: readonly unknown[]) => boolean): void {
  if (!existsSync(file)) return
  const checks = createRequire(file)(file) as Checks
  const check = checks[name]
  if (check === undefined || counted.has(checks)) return
  counted.add(checks)
  checks[name] = (...items) => {
    if (isCounting && running instanceof Program && counts(items)) running.weighIteration(STEPS_PER_USE)
    return check(...items)
  }
}
