/**
 * The browser APIs that the ring page uses. The project compiles without DOM types, so that no other code can depend on
 * a browser by accident.
 */
export interface PageElement {
  textContent: string | null
  className: string
  hidden: boolean
  /** Only on input elements. */
  value: string
  append(...children: readonly PageElement[]): void
  replaceChildren(...children: readonly PageElement[]): void
  setAttribute(name: string, value: string): void
  addEventListener(type: string, listener: (event: { preventDefault(): void }) => void): void
}

export interface RingDocument {
  /** Whether the tab is hidden. */
  readonly hidden: boolean
  title: string
  getElementById(id: string): PageElement | null
  createElement(tag: string): PageElement
  createElementNS(namespace: string, tag: string): PageElement
}

export interface RingWindow {
  readonly location: { readonly origin: string }
  fetch(path: string, options: object): Promise<{ readonly status: number; json(): Promise<unknown> }>
  setTimeout(work: () => void, delayMs: number): unknown
}

export type { ShownCopy, ShownEvent, ShownItem, ShownMember } from '../../../nodes/dht/messages/requests.ts'
