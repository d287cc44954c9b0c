/**
 * The browser APIs that report pages use. The project compiles without the DOM types, so that other code cannot depend
 * on them by accident.
 */

export interface Box {
  readonly left: number
  readonly top: number
  readonly width: number
  readonly height: number
}

/** A pointer, wheel or keyboard event. */
export interface PageEvent {
  readonly key: string
  readonly clientX: number
  readonly clientY: number
  readonly deltaX: number
  readonly deltaY: number
  readonly shiftKey: boolean
  readonly ctrlKey: boolean
  readonly metaKey: boolean
  readonly altKey: boolean
  readonly pointerId: number
  readonly target: PageElement | null
  preventDefault(): void
}

export interface PageElement {
  textContent: string | null
  value: string
  hidden: boolean
  className: string
  tabIndex: number
  id: string
  title: string
  checked: boolean
  open: boolean
  scrollTop: number
  readonly tagName: string
  readonly clientWidth: number
  readonly clientHeight: number
  readonly style: { [property: string]: string }
  append(...children: readonly PageElement[]): void
  replaceChildren(...children: readonly PageElement[]): void
  setAttribute(name: string, value: string): void
  addEventListener(type: string, listener: (event: PageEvent) => void, options?: { readonly passive: boolean }): void
  getBoundingClientRect(): Box
  setPointerCapture(pointer: number): void
  contains(other: PageElement | null): boolean
  focus(): void
  scrollIntoView(options: { readonly block: 'nearest' }): void
  select(): void
  click(): void
  remove(): void
  showModal(): void
  close(): void
}

export interface Surface extends PageElement {
  width: number
  height: number
  getContext(kind: '2d'): Pen
}

/** The part of a canvas's drawing context that is used. */
export interface Pen {
  fillStyle: string
  strokeStyle: string
  lineWidth: number
  font: string
  textBaseline: string
  textAlign: string
  globalAlpha: number
  setLineDash(lengths: readonly number[]): void
  setTransform(a: number, b: number, c: number, d: number, e: number, f: number): void
  clearRect(x: number, y: number, width: number, height: number): void
  fillRect(x: number, y: number, width: number, height: number): void
  strokeRect(x: number, y: number, width: number, height: number): void
  fillText(text: string, x: number, y: number, widest?: number): void
  measureText(text: string): { readonly width: number }
  beginPath(): void
  moveTo(x: number, y: number): void
  lineTo(x: number, y: number): void
  arc(x: number, y: number, radius: number, from: number, to: number): void
  rect(x: number, y: number, width: number, height: number): void
  fill(): void
  stroke(): void
  clip(): void
  save(): void
  restore(): void
}

export interface Page {
  readonly documentElement: PageElement
  getElementById(id: string): PageElement | null
  createElement(tag: string): PageElement
  addEventListener(type: string, listener: (event: PageEvent) => void): void
  execCommand(command: 'copy'): boolean
}

export interface PageWindow {
  readonly devicePixelRatio: number
  readonly location: { readonly hash: string }
  readonly history: { replaceState(state: null, title: string, address: string): void }
  scrollTo(x: number, y: number): void
  setTimeout(work: () => void, afterMs: number): number
  requestAnimationFrame(work: () => void): number
  addEventListener(type: string, listener: () => void): void
  getComputedStyle(element: PageElement): { getPropertyValue(name: string): string }
  matchMedia(query: string): { addEventListener(type: string, listener: () => void): void }
}
