import type { AbsentFeatures } from '../../nodejs/host/absent-features.ts'
import { bindMethods, createEventTarget, defineHandlers, StorageEvent, type TabEvent } from './events.ts'
import { createLocation, watchDocument, watchNavigator, watchWindow } from './missing/plain-tab.ts'
import type { DomObject } from './page/dom.ts'
import type { WindowSetup } from './page/window.ts'

const WINDOW_EVENTS = ['storage', 'online', 'offline', 'focus', 'blur', 'beforeunload', 'pagehide', 'unload']
const DOCUMENT_EVENTS = ['visibilitychange', 'freeze', 'resume']

/** The `window` and `document` that a tab's `start` and actions see. They have events and no DOM, until a page loads. */
export class PlainWindow {
  private readonly absent: AbsentFeatures
  private readonly setup: WindowSetup
  private readonly targets = { window: createEventTarget(), document: createEventTarget() }
  private readonly members = Object.create(Object.getPrototypeOf(globalThis) as object) as Record<string, unknown>

  constructor(absent: AbsentFeatures, setup: WindowSetup) {
    this.absent = absent
    this.setup = setup
  }

  /** See `Tab.install`. A page reports its own probes, and those of Testing Library say nothing about it. */
  install(ofNode: Record<string, unknown>, reportsProbes: boolean): object {
    const { members } = this
    for (const [name, value] of Object.entries({ ...this.setup.globals, ...this.createGlobals() }))
      (name in ofNode || Object.hasOwn(globalThis, name) ? ofNode : members)[name] = value
    Object.defineProperties(members, this.setup.window)
    defineHandlers(members, WINDOW_EVENTS, this.targets.window)
    return reportsProbes ? watchWindow(members, this.absent) : members
  }

  /** `waitFor` of Testing Library looks for the global `document`. */
  showPage(window: DomObject): void {
    const { document, location } = window
    Object.assign(this.members, bindMethods(window as EventTarget), { window, self: window, document, location })
  }

  dispatch({ target, type, fields, bubbles = false }: TabEvent): void {
    const create = (): Event =>
      type === 'storage' ? new StorageEvent(type, fields) : Object.assign(new Event(type, { bubbles }), fields)
    this.targets[target].dispatchEvent(create())
    if (bubbles && target === 'document') this.targets.window.dispatchEvent(create())
  }

  private createGlobals(): Readonly<Record<string, unknown>> {
    const { url } = this.setup
    const location = createLocation(url, this.absent)
    const addresses = { location, URL: url.href, baseURI: url.href }
    const document = { ...bindMethods(this.targets.document), ...addresses, readyState: 'complete' }
    Object.defineProperties(document, this.setup.document)
    defineHandlers(document, DOCUMENT_EVENTS, this.targets.document)
    const navigator = watchNavigator(Object.defineProperties({}, this.setup.navigator), this.absent)
    return {
      ...bindMethods(this.targets.window),
      window: globalThis,
      self: globalThis,
      top: globalThis,
      parent: globalThis,
      origin: url.origin,
      location,
      document: watchDocument(document, this.absent),
      // As in browsers, the members are inherited.
      navigator: Object.create(navigator) as object,
    }
  }
}
