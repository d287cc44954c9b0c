/** Stand-ins for the APIs that need layout, a screen or a permission, and that applications call without checking. */
import { type DomObject, put } from './dom.ts'
import { installIntersections } from './intersections.ts'
import { createMatchMedia } from './media-queries.ts'
import { installSvgClasses } from './svg-classes.ts'
import { installUserInput } from './user-input.ts'

const ignore = (): void => {}

export function installLayout(window: DomObject, queueTask: (task: () => void) => void): void {
  const { Element, Range, HTMLDialogElement, HTMLCanvasElement, HTMLMediaElement, HTMLElement, document } = window
  const emptyBox = (): unknown => document.documentElement.getBoundingClientRect()
  class Notification extends (window['EventTarget'] as typeof EventTarget) {
    static readonly permission = 'denied'
    static readonly requestPermission = (): Promise<string> => Promise.resolve('denied')

    close(): void {}
  }

  class ResizeObserver {
    observe(): void {}

    unobserve(): void {}

    disconnect(): void {}

    takeRecords(): readonly unknown[] {
      return []
    }
  }

  setAll(window, { ResizeObserver, Notification, matchMedia: createMatchMedia(window) })
  setAll(window, { scroll: ignore, scrollTo: ignore, scrollBy: ignore, focus: ignore, print: ignore })
  // The user agrees to what the action has asked for.
  setAll(window, { alert: ignore, confirm: () => true })
  addMissing(window, {
    CSS: { supports: () => false, escape: (text: string) => String(text).replaceAll(/^\d|[^\w-]/g, escapeCharacter) },
  })
  addMissing(Element.prototype, { scroll: ignore, scrollTo: ignore, scrollBy: ignore })
  addMissing(Element.prototype, {
    setPointerCapture: ignore,
    releasePointerCapture: ignore,
    hasPointerCapture: () => false,
  })
  addMissing(Element.prototype, { getAnimations: () => [], animate: () => finishedAnimation(window) })
  addMissing(Range.prototype, { getClientRects: () => [], getBoundingClientRect: emptyBox })
  addMissing(HTMLDialogElement.prototype, {
    show: openDialog,
    showModal: openDialog,
    close: createCloseDialog(queueTask),
    returnValue: '',
  })
  setAll(HTMLCanvasElement.prototype, { getContext: () => null })
  setAll(HTMLMediaElement.prototype, { load: ignore, pause: ignore, play: () => Promise.resolve() })
  installIntersections(window)
  installSvgClasses(window)
  installUserInput(window)
  if (!('innerText' in HTMLElement.prototype)) {
    const text = Object.getOwnPropertyDescriptor(window['Node'].prototype, 'textContent')!
    Object.defineProperty(HTMLElement.prototype, 'innerText', text)
  }
}

function setAll(owner: object, members: object): void {
  for (const [name, value] of Object.entries(members)) put(owner, name, value)
}

/** A later version of jsdom may have the real thing. */
function addMissing(owner: object, members: object): void {
  for (const [name, value] of Object.entries(members)) if (!(name in owner)) put(owner, name, value)
}

function escapeCharacter(character: string): string {
  return `\\${character.charCodeAt(0).toString(16)} `
}

/** An animation takes no time. */
function finishedAnimation(window: DomObject): object {
  const animation: DomObject = Object.assign(new window['EventTarget'](), {
    cancel: ignore,
    finish: ignore,
    play: ignore,
    pause: ignore,
  })
  animation['playState'] = 'finished'
  const finish = async (): Promise<void> => {
    await undefined
    animation['onfinish']?.()
    animation['dispatchEvent'](new window['Event']('finish'))
  }
  animation['finished'] = finish()
  return animation
}

function openDialog(this: DomObject): void {
  this['open'] = true
}

function createCloseDialog(queueTask: (task: () => void) => void): (returnValue?: string) => void {
  return function close(this: DomObject, returnValue) {
    if (!this['open']) return
    Object.assign(this, { open: false }, returnValue !== undefined && { returnValue })
    queueTask(() => this['dispatchEvent'](new this['ownerDocument'].defaultView.Event('close')))
  }
}
