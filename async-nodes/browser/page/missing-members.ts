/** Notices when a page looks for a member that Chromium has and the page lacks. */
import type { AbsentFeatures } from '../../../nodejs/host/absent-features.ts'
import { INTERFACES, isMissingAnywhere, isMissingIn, isTelling, OF_INDEXED_DB } from '../missing/members.ts'
import { findRemedy } from '../missing/remedies.ts'
import { isReadByTool } from './callers.ts'
import type { DomObject } from './dom.ts'

/** The prototypes below one watcher, each with the name of its interface. */
type Family = Map<object, string>

const PREFIXES: Readonly<Record<string, string>> = { Window: '', Document: 'document.', Navigator: 'navigator.' }

/** A proxy is slow, so there is only one above each family of interfaces. A member that exists never reaches it. */
export function watchMembers(window: DomObject, absent: AbsentFeatures): void {
  const families = new Map<object, Family>()
  const targets = window['EventTarget'].prototype as object
  const findTop = (prototype: object): object => {
    const parent = Object.getPrototypeOf(prototype) as object
    return parent === targets || Object.getPrototypeOf(parent) === null ? prototype : findTop(parent)
  }
  for (const owner of INTERFACES) {
    // Reading a class of IndexedDB would create them all.
    const prototype = OF_INDEXED_DB.test(owner) ? undefined : (window[owner]?.prototype as object | undefined)
    if (prototype === undefined || prototype === targets) continue
    const top = owner === 'Window' ? prototype : findTop(prototype)
    families.set(top, (families.get(top) ?? new Map()).set(prototype, owner))
  }
  for (const [top, family] of families)
    Object.setPrototypeOf(top, createWatcher(Object.getPrototypeOf(top) as object, family, absent))
}

function createWatcher(parent: object, family: Family, absent: AbsentFeatures): object {
  const findOwner = (key: string | symbol, receiver?: object): string | undefined => {
    if (typeof key !== 'string' || !isMissingAnywhere(key) || key in parent) return undefined
    const isMeant = (prototype: object, owner: string): boolean => {
      if (family.size === 1) return true
      // The operator `in` does not say which object it asks.
      return receiver === undefined
        ? isTelling(owner, key)
        : prototype === receiver || prototype.isPrototypeOf(receiver)
    }
    return [...family].find(([prototype, owner]) => isMissingIn(owner, key) && isMeant(prototype, owner))?.[1]
  }
  const report = (owner: string | undefined, key: string | symbol, trap: (...items: never[]) => unknown): void => {
    if (owner === undefined || isReadByTool(trap)) return
    const name = `${PREFIXES[owner] ?? `${owner}.`}${String(key)}`
    absent.probed(name, findRemedy(name))
  }
  function has(target: object, key: string | symbol): boolean {
    report(findOwner(key), key, has)
    return key in target
  }
  function get(target: object, key: string | symbol, receiver: object): unknown {
    report(findOwner(key, receiver), key, get)
    return Reflect.get(target, key, receiver)
  }
  function set(target: object, key: string | symbol, value: unknown, receiver: object): boolean {
    if (!isStandIn(key, value)) report(findOwner(key, receiver), key, set)
    return Reflect.set(target, key, value, receiver)
  }
  return new Proxy(Object.create(parent) as object, { has, get, set })
}

/** A page that assigns a function or an object supplies the feature itself, unless that is the handler of an event. */
function isStandIn(key: string | symbol, value: unknown): boolean {
  return Object(value) === value && !/^on[a-z]+$|Element$/.test(String(key))
}
