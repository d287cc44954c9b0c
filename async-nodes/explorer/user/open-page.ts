/** One load of the page, as the exploring user meets it. */
import type { Program } from '../../../nodejs/host/program.ts'
import type { ProgramTimers } from '../../../nodejs/host/timers.ts'
import type { Millis } from '../../../sim/machine/machine.ts'
import { type HeaderPairs, REQUEST_DEFAULTS } from '../../browser/network/messages.ts'
import type { Tab } from '../../browser/tab.ts'
import type { DomWindow } from '../page/dom.ts'
import { readScreen, type Screen } from '../page/screen.ts'
import type { OuterSheets } from '../page/styles.ts'

type ObserverClass = new (listener: () => void) => { observe(target: object, options: object): void }

/** The methods whose results are empty without layout, by their class. */
const MEASURING_METHODS = [
  ['Element', 'getBoundingClientRect'],
  ['Element', 'getClientRects'],
  ['HTMLCanvasElement', 'getContext'],
] as const

export class OpenPage {
  /** When the page last called one of those methods. */
  measuredAtMs: Millis | undefined
  readonly window: DomWindow
  readonly program: Program
  private readonly tab: Tab
  private readonly sheets: OuterSheets
  private hasChanged = false

  constructor(tab: Tab, sheets: OuterSheets) {
    this.tab = tab
    this.window = tab.page!.window as DomWindow
    this.program = tab.pipes.host.program
    this.sheets = sheets
    const observer = new (this.window['MutationObserver'] as ObserverClass)(() => (this.hasChanged = true))
    observer.observe(this.window.document, { subtree: true, childList: true, characterData: true })
    for (const [className, method] of MEASURING_METHODS) this.watchMeasuring(className, method)
  }

  get nowMs(): Millis {
    return this.tab.pipes.host.elapsedMs
  }

  /** Whether the browser is fetching the document that will replace this one. */
  get isLeaving(): boolean {
    return this.tab.documents.navigation !== undefined
  }

  /** The length of the longest pending timer, or 0. */
  get longestTimerMs(): Millis {
    const { timeouts } = this.program.family.members[0]!.timers as ProgramTimers
    return Math.max(0, ...timeouts.map((timer) => timer._idleTimeout))
  }

  /** Whether the content has changed since the last call. */
  takeChange(): boolean {
    const { hasChanged } = this
    this.hasChanged = false
    return hasChanged
  }

  readonly readScreen = (): Screen => readScreen(this.window, this.sheets)

  readonly sleep = (ms: Millis): Promise<void> => this.program.sleep(ms)

  /** Loads an address as the user does, which ends this process. */
  load(address: string): void {
    const url = new URL(address, this.window.location.href)
    this.tab.reload(url.href === this.window.location.href ? 'the user reloads' : 'the user opens an address', {
      url,
      document: undefined,
    })
  }

  private watchMeasuring(className: string, method: string): void {
    const { prototype } = this.window[className] as { readonly prototype: Record<string, () => unknown> }
    prototype[method] = new Proxy(prototype[method]!, {
      apply: (original, self, items) => {
        this.measuredAtMs = this.nowMs
        return Reflect.apply(original, self, items) as unknown
      },
    })
  }

  /** Makes a GET request behind the page's back, with its cookies. Resolves once it has ended in any way. */
  read(address: string, headers: HeaderPairs): Promise<void> {
    const request = {
      ...REQUEST_DEFAULTS,
      url: new URL(address),
      headers,
      credentials: 'include',
      cache: 'no-store',
    } as const
    return new Promise((resolve) => {
      const ignore = (): void => {}
      this.tab.network.send(request, { onHead: ignore, onData: ignore, onEnd: resolve, onError: () => resolve() })
    })
  }
}
