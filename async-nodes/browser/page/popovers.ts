/** Popovers, as the HTML standard defines them. A hint is treated like an automatic popover. */
import { addDefaultAction } from './default-actions.ts'
import { type DomObject, put } from './dom.ts'

type State = 'open' | 'closed'

/** jsdom's selectors cannot be taught a state, so an open popover has this attribute, and selectors are rewritten. */
const OPEN = 'data-popover-open'
const SELECTOR_METHODS = ['matches', 'closest', 'querySelector', 'querySelectorAll']
const BUTTON = 'button, input[type=button], input[type=submit], input[type=reset], input[type=image]'
const ACTIONS = new Set(['show', 'hide'])

export function installPopovers(window: DomObject, queueTask: (task: () => void) => void): void {
  const { HTMLElement, HTMLButtonElement, HTMLInputElement } = window
  if ('showPopover' in HTMLElement.prototype) return
  const popovers = new Popovers(window, queueTask)
  put(HTMLElement.prototype, 'showPopover', function (this: DomObject, options?: DomObject): void {
    popovers.toggle(this, true, options?.['source'])
  })
  put(HTMLElement.prototype, 'hidePopover', function (this: DomObject): void {
    popovers.toggle(this, false)
  })
  put(HTMLElement.prototype, 'togglePopover', function (this: DomObject, options?: boolean | DomObject): boolean {
    const { force, source } = typeof options === 'boolean' ? { force: options, source: undefined } : (options ?? {})
    popovers.toggle(this, force ?? !isOpen(this), source)
    return isOpen(this)
  })
  reflect(HTMLElement.prototype, 'popover', modeOf)
  for (const { prototype } of [HTMLButtonElement, HTMLInputElement]) {
    reflect(prototype, 'popoverTargetAction', actionOf)
    Object.defineProperty(prototype, 'popoverTargetElement', TARGET_ELEMENT)
  }
  addDefaultAction(window, 'click', (_event, path) => {
    const button = path.find((node) => findTarget(node) !== undefined)
    if (button === undefined) return undefined
    const [popover, action] = [findTarget(button)!, actionOf(button)]
    return () => popovers.toggle(popover, action === 'toggle' ? !isOpen(popover) : action === 'show', button)
  })
  addDefaultAction(window, 'keydown', ({ key }) => {
    const top = popovers.listAutomatic().at(-1)
    return key === 'Escape' && top !== undefined ? () => popovers.toggle(top, false) : undefined
  })
  window['addEventListener']('pointerup', (event: DomObject) => popovers.dismiss(event['composedPath']()), true)
  teachSelectors(window)
}

class Popovers {
  private readonly window: DomObject
  private readonly queueTask: (task: () => void) => void
  /** The open popovers that close by themselves, the outermost first. */
  private stack: DomObject[] = []
  /** The popovers whose `display` this class has set. */
  private readonly displayed = new WeakSet<DomObject>()
  /** The state before the first change that no `toggle` event has reported yet. */
  private readonly unreported = new Map<DomObject, State>()

  constructor(window: DomObject, queueTask: (task: () => void) => void) {
    this.window = window
    this.queueTask = queueTask
  }

  listAutomatic(): readonly DomObject[] {
    // A popover closes without an event when it leaves the document.
    for (const popover of this.stack) if (!popover['isConnected']) this.conceal(popover)
    return (this.stack = this.stack.filter(isOpen))
  }

  toggle(popover: DomObject, opens: boolean, source?: DomObject): void {
    const { DOMException } = this.window
    if (modeOf(popover) === null) throw new DOMException('The element is not a popover.', 'NotSupportedError')
    if (opens === isOpen(popover)) return
    if (!opens) return this.hide(popover)
    if (!popover['isConnected']) throw new DOMException('The popover is not in a document.', 'InvalidStateError')
    if (!this.fire(popover, 'beforetoggle', 'closed', 'open')) return
    if (modeOf(popover) !== 'manual') {
      const isAncestor = (one: DomObject): boolean => one['contains'](popover) || one['contains'](source ?? null)
      this.hideAbove(this.listAutomatic().findLastIndex(isAncestor))
      this.stack.push(popover)
    }
    this.reveal(popover)
    popover['querySelector']('[autofocus]')?.focus()
    this.reportLater(popover, 'closed')
  }

  /** A click closes the popovers above the one that it hits, or whose button it hits. */
  dismiss(path: readonly DomObject[]): void {
    const isHit = (popover: DomObject): boolean => path.some((node) => node === popover || findTarget(node) === popover)
    this.hideAbove(this.listAutomatic().findLastIndex(isHit))
  }

  private hideAbove(index: number): void {
    for (const popover of this.stack.slice(index + 1).toReversed()) if (isOpen(popover)) this.hide(popover)
  }

  private hide(popover: DomObject): void {
    if (this.stack.includes(popover)) this.hideAbove(this.stack.indexOf(popover))
    this.fire(popover, 'beforetoggle', 'open', 'closed')
    this.conceal(popover)
    this.reportLater(popover, 'open')
  }

  /** jsdom's own style sheet hides every popover, so that nothing in it could have the focus. */
  private reveal(popover: DomObject): void {
    const { style, hidden } = popover
    popover['setAttribute'](OPEN, '')
    if (hidden || style.display !== '' || this.window['getComputedStyle'](popover).display !== 'none') return
    style.display = 'block'
    this.displayed.add(popover)
  }

  private conceal(popover: DomObject): void {
    popover['removeAttribute'](OPEN)
    if (this.displayed.delete(popover)) popover['style'].display = ''
  }

  private reportLater(popover: DomObject, oldState: State): void {
    if (this.unreported.has(popover)) return
    this.unreported.set(popover, oldState)
    this.queueTask(() => {
      this.unreported.delete(popover)
      this.fire(popover, 'toggle', oldState, isOpen(popover) ? 'open' : 'closed')
    })
  }

  /** Returns false if a listener has kept the popover from opening. */
  private fire(popover: DomObject, type: string, oldState: State, newState: State): boolean {
    const cancelable = type === 'beforetoggle' && newState === 'open'
    const event = new this.window['Event'](type, { cancelable }) as object
    return popover['dispatchEvent'](Object.assign(event, { oldState, newState })) as boolean
  }
}

function isOpen(popover: DomObject): boolean {
  return popover['hasAttribute'](OPEN) as boolean
}

function modeOf(element: DomObject): string | null {
  const given = (element['getAttribute']('popover') as string | null)?.toLowerCase()
  if (given === undefined) return null
  return given === '' || given === 'auto' ? 'auto' : given === 'hint' ? given : 'manual'
}

function actionOf(button: DomObject): string {
  const given = String(button['getAttribute']('popovertargetaction')).toLowerCase()
  return ACTIONS.has(given) ? given : 'toggle'
}

/** A button that submits its form has no popover. */
function findTarget(node: DomObject): DomObject | undefined {
  if (node['hasAttribute']?.('popovertarget') !== true || !node['matches'](BUTTON) || node['disabled']) return undefined
  const submits = node['form'] !== null && ['submit', 'image'].includes(node['type'])
  const target = node['popoverTargetElement'] as DomObject | null
  return submits || target === null || modeOf(target) === null ? undefined : target
}

const givenTargets = new WeakMap<DomObject, DomObject | null>()
const TARGET_ELEMENT: PropertyDescriptor = {
  configurable: true,
  enumerable: true,
  get(this: DomObject): DomObject | null {
    const id = this['getAttribute']('popovertarget') as string | null
    if (id === null) return null
    return (id === '' ? givenTargets.get(this) : this['getRootNode']().getElementById?.(id)) ?? null
  },
  set(this: DomObject, target: DomObject | null): void {
    givenTargets.set(this, target)
    if (target === null) this['removeAttribute']('popovertarget')
    else this['setAttribute']('popovertarget', '')
  },
}

function reflect(prototype: object, name: string, read: (element: DomObject) => string | null): void {
  Object.defineProperty(prototype, name, {
    configurable: true,
    enumerable: true,
    get(this: DomObject): string | null {
      return read(this)
    },
    set(this: DomObject, value: unknown): void {
      if (value === null || value === undefined) this['removeAttribute'](name.toLowerCase())
      else this['setAttribute'](name.toLowerCase(), value)
    },
  })
}

function teachSelectors(window: DomObject): void {
  const rewrite = (selector: unknown): unknown =>
    typeof selector === 'string' ? selector.replaceAll(/(?<!\\):popover-open\b/g, `[${OPEN}]`) : selector
  const apply = (method: () => unknown, self: unknown, items: unknown[]): unknown =>
    Reflect.apply(method, self, items.map(rewrite))
  for (const { prototype } of [window['Element'], window['Document'], window['DocumentFragment']])
    for (const name of SELECTOR_METHODS.filter((one) => Object.hasOwn(prototype, one)))
      prototype[name] = new Proxy(prototype[name] as () => unknown, { apply })
}
