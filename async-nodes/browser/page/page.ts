import { fatal } from '../../io/host.ts'
import type { Program } from '../../../nodejs/host/program.ts'
import type { Page } from '../../types.ts'
import type { TabEvent } from '../events.ts'
import type { Dom, DomObject } from './dom.ts'
import { watchNavigation } from './navigation.ts'
import { runScripts } from './scripts.ts'
import type { Site } from './site.ts'
import { createWindow, type WindowSetup } from './window.ts'

/** One load of a role's `page`, as its tab sees it. */
export class LoadedPage {
  readonly window: DomObject
  private readonly dom: Dom
  private readonly site: Site
  private readonly program: Program

  /** `reload` loads the page again, at another address of its origin. */
  constructor(site: Site, program: Program, setup: WindowSetup, reload: (url: URL) => void) {
    this.site = site
    this.program = program
    this.dom = createWindow(site, program, setup)
    this.window = this.dom.window
    watchNavigation(this.window, site.locationPrototype, (url) => {
      if (url.origin === setup.url.origin) return reload(url)
      throw fatal('ERR_PETREL_NOT_SIMULATED', `The page leaves its origin for ${url.href}, which is not simulated.`)
    })
  }

  async run(): Promise<Page> {
    const exports = await runScripts(this.dom, this.site, this.program)
    return { window: this.window, document: this.window['document'], exports }
  }

  /** Returns false if a listener has prevented the default. */
  dispatch({ target, type, fields = {}, bubbles = false, cancelable = false }: TabEvent): boolean {
    const { window } = this
    const event = new window[type === 'storage' ? 'StorageEvent' : 'Event'](type, { bubbles, cancelable }) as object
    for (const [name, value] of Object.entries(fields)) Object.defineProperty(event, name, { value })
    return (target === 'window' ? window : window['document']).dispatchEvent(event) as boolean
  }

  /** Offers an uncaught error to the page's own listeners. Returns whether one has handled it. */
  handles(error: unknown, origin: string): boolean {
    if (origin === 'unhandledRejection')
      return !this.dispatch({
        target: 'window',
        type: 'unhandledrejection',
        fields: { reason: error },
        cancelable: true,
      })
    if (origin === 'reported') return false
    const init = { error, message: `Uncaught ${String(error)}`, cancelable: true }
    return this.window['dispatchEvent'](new this.window['ErrorEvent']('error', init)) === false
  }
}
