/**
 * `IntersectionObserver` without layout. Calling every element visible would make an infinite list load all of its
 * pages, and calling it invisible would make a page hide what is on the screen. So an observer reports only what is
 * certain: an element is visible once `scrollIntoView` has been called on it.
 */
import { running } from '../../../nodejs/host/current.ts'
import { Program } from '../../../nodejs/host/program.ts'
import { type DomObject, put } from './dom.ts'

type Callback = (entries: readonly object[], observer: object) => void

/** Chromium reports intersections with the next frame. */
const FRAME_MS = 16
const PREFETCHING =
  'watches links with IntersectionObserver, which reports nothing without layout. So links are not prefetched.'
const REMEDY = 'It reports an element only once an action has called its scrollIntoView()'

/** Routers watch their links in order to load early what a click loads anyway. */
function reportSilence(target: DomObject): void {
  if (!(running instanceof Program)) return
  if (target['localName'] === 'a') running.notice('stated limit', PREFETCHING)
  else running.absent.probed('IntersectionObserver', REMEDY)
}

export function installIntersections(window: DomObject): void {
  /** Each observer that has targets, as a function that tells it of a scrolled element. */
  const listeners = new Set<(scrolled: DomObject) => void>()

  class IntersectionObserver {
    readonly root: unknown
    readonly rootMargin: string
    readonly thresholds: readonly number[]
    readonly #callback: Callback
    /** The targets that have not been reported yet. Nothing shows that one has left the screen, so each is reported once. */
    readonly #unseen = new Set<DomObject>()

    constructor(callback: Callback, { root = null, rootMargin = '0px 0px 0px 0px', threshold = 0 }: DomObject = {}) {
      this.#callback = callback
      this.root = root
      this.rootMargin = rootMargin
      this.thresholds = [threshold].flat()
    }

    observe(target: DomObject): void {
      reportSilence(target)
      this.#unseen.add(target)
      listeners.add(this.#report)
    }

    unobserve(target: DomObject): void {
      this.#unseen.delete(target)
      if (this.#unseen.size === 0) listeners.delete(this.#report)
    }

    disconnect(): void {
      this.#unseen.clear()
      listeners.delete(this.#report)
    }

    takeRecords(): readonly object[] {
      return []
    }

    readonly #report = (scrolled: DomObject): void => {
      const seen = [...this.#unseen].filter((target) => target['isConnected'] && target['contains'](scrolled))
      if (seen.length === 0) return
      for (const target of seen) this.unobserve(target)
      this.#callback(window['Array'].from(seen, toEntry), this)
    }
  }

  function scrollIntoView(this: DomObject): void {
    for (const report of listeners) window['setTimeout'](report, FRAME_MS, this)
  }

  // zone.js wraps the class, and forwards only the members that it can enumerate.
  for (const name of ['observe', 'unobserve', 'disconnect', 'takeRecords'])
    Object.defineProperty(IntersectionObserver.prototype, name, { enumerable: true })
  put(window, 'IntersectionObserver', IntersectionObserver)
  put(window['Element'].prototype, 'scrollIntoView', scrollIntoView)
}

function toEntry(target: DomObject): object {
  const box: unknown = target['getBoundingClientRect']()
  const boxes = { boundingClientRect: box, intersectionRect: box, rootBounds: box }
  return { target, isIntersecting: true, intersectionRatio: 1, time: performance.now(), ...boxes }
}
