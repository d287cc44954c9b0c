/**
 * The browser APIs that the page uses. The project compiles without DOM types, so that no other code can depend on a
 * browser by accident.
 */
export interface PageElement {
  textContent: string | null
  className: string
  hidden: boolean
  disabled: boolean
  open: boolean
  id: string
  title: string
  /** Only on form fields. */
  value: string
  /** Only on file inputs. */
  readonly files: Iterable<PageFile> | null
  readonly isConnected: boolean
  readonly tagName: string
  append(...children: readonly (PageElement | string)[]): void
  prepend(...children: readonly PageElement[]): void
  replaceChildren(...children: readonly (PageElement | string)[]): void
  remove(): void
  contains(other: PageElement | null): boolean
  setAttribute(name: string, value: string): void
  removeAttribute(name: string): void
  addEventListener(type: string, listener: (event: PageEvent) => void): void
  focus(options?: { readonly preventScroll: boolean }): void
  click(): void
  /** Only on forms. */
  reset(): void
  showModal(): void
  close(): void
}

/** A keyboard, input or drag event. */
export interface PageEvent {
  readonly key: string
  readonly ctrlKey: boolean
  readonly metaKey: boolean
  readonly shiftKey: boolean
  readonly altKey: boolean
  readonly isComposing: boolean
  readonly target: PageElement | null
  readonly relatedTarget: PageElement | null
  readonly dataTransfer: Dragged | null
  preventDefault(): void
}

export interface PageFile {
  readonly name: string
  readonly size: number
  readonly lastModified: number
  /** Set if the file was chosen as part of a folder. */
  readonly webkitRelativePath: string
  slice(from: number, to: number): { arrayBuffer(): Promise<ArrayBuffer> }
}

export interface Dragged {
  readonly types: readonly string[]
  readonly items: Iterable<{ webkitGetAsEntry(): DroppedEntry | null; getAsFile(): PageFile | null }>
}

/** A file or a folder. */
export interface DroppedEntry {
  readonly name: string
  /** Starts with a slash. */
  readonly fullPath: string
  readonly isDirectory: boolean
  file(found: (file: PageFile) => void, failed: (error: Error) => void): void
  createReader(): {
    readEntries(found: (entries: readonly DroppedEntry[]) => void, failed: (error: Error) => void): void
  }
}

export interface PageDocument {
  readonly hidden: boolean
  readonly activeElement: PageElement | null
  title: string
  readonly body: PageElement
  getElementById(id: string): PageElement | null
  createElement(tag: string): PageElement
  addEventListener(type: string, listener: (event: PageEvent) => void): void
}

export interface EventSource {
  /** 2 means closed, with no automatic reconnection. */
  readonly readyState: number
  addEventListener(type: string, listener: (event: { readonly data: string }) => void): void
  close(): void
}

/** `XMLHttpRequest`, which unlike `fetch` reports upload progress. */
export interface SendingRequest {
  readonly status: number
  readonly responseText: string
  readonly upload: { addEventListener(type: 'progress', listener: (event: { readonly loaded: number }) => void): void }
  addEventListener(type: 'load' | 'error' | 'abort', listener: () => void): void
  open(method: string, path: string): void
  setRequestHeader(name: string, value: string): void
  send(body: ArrayBuffer): void
  abort(): void
}

interface PageResponse {
  readonly status: number
  readonly headers: { get(name: string): string | null }
  json(): Promise<unknown>
}

export interface PageWindow {
  readonly location: {
    readonly origin: string
    readonly search: string
    readonly pathname: string
    readonly hash: string
    reload(): void
  }
  readonly history: {
    pushState(state: null, title: string, address: string): void
    replaceState(state: null, title: string, address: string): void
  }
  /** Throws if the browser has storage disabled. */
  readonly localStorage: { getItem(name: string): string | null; setItem(name: string, value: string): void }
  /** `subtle` exists only on secure pages. */
  readonly crypto: { readonly subtle?: { digest(algorithm: string, bytes: ArrayBuffer): Promise<ArrayBuffer> } }
  /** `locks` exists only on secure pages. */
  readonly navigator: {
    readonly locks?: { request<Result>(name: string, work: () => Promise<Result>): Promise<Result> }
  }
  readonly EventSource: new (path: string) => EventSource
  readonly XMLHttpRequest: new () => SendingRequest
  fetch(path: string, options: object): Promise<PageResponse>
  setTimeout(work: () => void, delayMs: number): number
  clearTimeout(timer: number | undefined): void
  matchMedia(query: string): { readonly matches: boolean }
  addEventListener(type: string, listener: (event: PageEvent) => void): void
}
