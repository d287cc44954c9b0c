import type { BrowserTask, TabSignal } from '../../sim/faults/tab-faults.ts'
import { ANY_PORT } from '../../sim/machine/kernel.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import type { IoHost } from '../io/host.ts'
import { CloseEvent } from '../io/sockets.ts'
import type { Page } from '../types.ts'
import { createChannelClass } from './channels.ts'
import { ProgressEvent, StorageEvent, type TabEvent } from './events.ts'
import { createEventSourceClass } from './network/event-source.ts'
import { createFetch, createRequestClass, createSendBeacon } from './network/fetch.ts'
import { type NetworkSetup, TabNetwork, USER_AGENT } from './network/network.ts'
import { createTabSocketClass } from './network/web-socket.ts'
import { createXhrClass, XMLHttpRequestEventTarget, XMLHttpRequestUpload } from './network/xhr.ts'
import { LoadedPage } from './page/page.ts'
import type { Site } from './page/site.ts'
import type { WindowSetup } from './page/window.ts'
import { PagePipes } from './pipes.ts'
import { PlainWindow } from './plain-window.ts'
import type { Profile, Session } from './profile.ts'
import { FileReader } from './storage/file-reader.ts'
import { createIndexedDb, INDEXED_DB_GLOBALS } from './storage/indexeddb/factory.ts'
import { Lock, LockManager } from './storage/lock-manager.ts'
import { CachedArea, createSessionArea, type StorageChange } from './storage/storage-areas.ts'
import { createStorage, createStorageClass, describeWrite, QuotaExceededError } from './storage/web-storage.ts'
import { createTimers } from './timers.ts'

/** Tabs of a restored session load together, and others one after another. */
const MAX_LOAD_DELAYS_MS = [0, 5, 500] as const
/** A user tries again at this interval while the site cannot be reached. A stand-in may never listen, so not for ever. */
const REACHING = { everyMs: 100, maxMs: 60_000 }

export interface TabSetup extends Pick<NetworkSetup, 'onRequest'> {
  readonly profile: Profile
  /** The address at which a new tab opens. */
  readonly url: URL
  /** Undefined for a tab without a DOM. */
  readonly site: Site | undefined
  readonly hasIndexedDb: boolean
  /** The nodes that the name of a role reaches through a gateway. */
  readonly aliases: ReadonlyMap<string, readonly NodeId[]>
}

export function isBrowserTimer(timer: { readonly type?: string }): timer is BrowserTask | TabSignal {
  return timer.type === 'browser task' || timer.type === 'tab signal'
}

/** A tab from one load to the next. It owns the globals and the life cycle, which a page only passes on. */
export class Tab {
  readonly network: TabNetwork
  page: LoadedPage | undefined
  private readonly setup: TabSetup
  readonly pipes: PagePipes
  private readonly session: Session
  private readonly Storage = createStorageClass()
  private readonly cache: CachedArea
  private readonly localStorage: object
  private plain!: PlainWindow
  private globals!: Readonly<Record<string, unknown>>
  private indexedDb: Readonly<Record<string, unknown>> | undefined
  private isHidden = false
  private isOnline: boolean

  constructor(host: IoHost, setup: TabSetup) {
    const { profile, site, onRequest } = setup
    this.setup = setup
    this.pipes = new PagePipes(host, profile.tasks)
    this.session = profile.getSession(host.id, this.pipes.kernel.tabStatus.session)
    this.isOnline = this.pipes.kernel.tabStatus.isOnline
    this.cache = new CachedArea(this.pipes, profile.storage, (change) => this.announce(change))
    this.localStorage = createStorage(
      this.Storage,
      this.pipes,
      this.cache,
      () => profile.databases.transactions.fullFaults > 0,
    )
    this.network = new TabNetwork(this.pipes, {
      cookies: profile.cookies,
      cache: profile.httpCache,
      courier: profile.courier,
      onRequest,
      address: () => this.address,
      baseUrl: () => (this.page?.window['document'].baseURI as string | undefined) ?? setup.url.href,
      findFile: ({ origin, pathname }) => (origin === setup.url.origin ? site?.findFile(pathname) : undefined),
      createSignal: () => new (this.page?.window['AbortController'] ?? AbortController)().signal as AbortSignal,
      createException: (message, name) =>
        new (this.page?.window['DOMException'] ?? DOMException)(message, name) as Error,
    })
    host.program.cleanups.push(() => this.leaveProfile())
  }

  /**
   * Replaces those of the node's `globals` that browsers have too. Returns the rest, as a prototype for the global
   * object during the tab's turns, which leaves no trace of them for other nodes.
   */
  install(globals: Record<string, unknown>): object {
    const { program } = this.pipes.host
    const members = this.listMembers()
    this.globals = this.createGlobals(globals)
    this.plain = new PlainWindow(program.absent, { url: this.setup.url, globals: this.globals, ...members })
    return this.plain.install(globals, this.setup.site === undefined)
  }

  chooseLoadDelayMs(): number {
    return this.pipes.kernel.choices.choose('delay', 'the loading of its page', (random) => {
      const maxMs = MAX_LOAD_DELAYS_MS[Math.floor(random() * MAX_LOAD_DELAYS_MS.length)]!
      return random() * maxMs
    })
  }

  /** Opens the role's page, which a browser cannot do while it is offline or before the server has started. */
  async loadPage(site: Site): Promise<Page> {
    const { program } = this.pipes.host
    for (let waitedMs = 0; !this.canReachSite(waitedMs); waitedMs += REACHING.everyMs)
      await program.sleep(REACHING.everyMs)
    const members = this.listMembers()
    const setup = { url: this.session.address ?? this.setup.url, globals: this.globals, ...members }
    this.page = new LoadedPage(site, program, setup, (url) => this.reload('the page navigates', url))
    this.plain.showPage(this.page.window)
    return await this.page.run()
  }

  /** Unloads the page after the current task, and has the tab load it again. */
  reload(reason: string, url?: URL): void {
    const { program } = this.pipes.host
    for (const task of this.listTasks({ type: 'tab signal', signal: 'unload' })) program.defer(task)
    program.defer(() => {
      this.session.address = url ?? this.address
      this.page = undefined
      program.onEnd = () => program.context.kernel.fail({ reason })
      program.die(0)
    })
  }

  /** The steps of handling a timer. Promise callbacks run between them, as they do between a browser's events. */
  listTasks(timer: BrowserTask | TabSignal): readonly (() => void)[] {
    if (timer.type === 'browser task') return [() => this.pipes.tasks.run(timer)]
    const onWindow = (type: string, fields?: object) => (): void => this.dispatch({ target: 'window', type, fields })
    const onDocument = (type: string) => (): void => this.dispatch({ target: 'document', type })
    const hide = (): void => this.setHidden(true)
    switch (timer.signal) {
      case 'unload':
        return [
          () => this.network.beginUnload(),
          onWindow('beforeunload'),
          onWindow('pagehide', { persisted: false }),
          hide,
          onWindow('unload'),
          () => this.network.closers.forEach((close) => close()),
        ]
      case 'freeze':
        return [onWindow('blur'), hide, onDocument('freeze')]
      case 'resume':
        return [onDocument('resume'), () => this.setHidden(false), onWindow('focus')]
      case 'network':
        return [() => this.updateOnline()]
    }
  }

  private get address(): URL {
    return this.page === undefined ? this.setup.url : new URL(this.page.window['location'].href as string)
  }

  private canReachSite(waitedMs: number): boolean {
    const { kernel, host } = this.pipes
    if (!kernel.tabStatus.isOnline) return false
    const node = host.addresses.find(this.setup.url.hostname)
    if (node === undefined || node === host.id || waitedMs >= REACHING.maxMs) return true
    const ports = [ANY_PORT, this.network.destinationOf(this.setup.url).port]
    return (this.setup.aliases.get(node) ?? [node]).some((id) => ports.some((port) => kernel.isListening(id, port)))
  }

  private createGlobals(ofNode: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
    const { pipes, Storage, network } = this
    const { profile, url } = this.setup
    const Request = createRequestClass(network)
    return {
      ...createTimers(ofNode),
      isSecureContext: true,
      devicePixelRatio: 1,
      reportError: (error: unknown) => pipes.host.program.uncaught(error, 'uncaughtException'),
      fetch: createFetch(network, Request),
      Request,
      WebSocket: createTabSocketClass(network),
      XMLHttpRequest: createXhrClass(network),
      EventSource: createEventSourceClass(network),
      localStorage: this.localStorage,
      sessionStorage: createStorage(Storage, pipes, createSessionArea(this.session.items)),
      BroadcastChannel: createChannelClass(pipes, profile.channels, url.origin),
      XMLHttpRequestEventTarget,
      XMLHttpRequestUpload,
      ProgressEvent,
      CloseEvent,
      Storage,
      StorageEvent,
      QuotaExceededError,
      Lock,
      LockManager,
      FileReader,
    }
  }

  private listMembers(): Pick<WindowSetup, 'window' | 'document' | 'navigator'> {
    return { window: this.windowMembers(), document: this.documentMembers(), navigator: this.navigatorMembers() }
  }

  /** The classes of IndexedDB are created on first use, since most tabs have none. */
  private windowMembers(): PropertyDescriptorMap {
    const describe = (name: string): PropertyDescriptor => ({
      configurable: true,
      get: () => (this.indexedDb ??= createIndexedDb(this.pipes, this.setup.profile.databases))[name],
      set(this: object, value: unknown): void {
        Object.defineProperty(this, name, { value, writable: true, configurable: true })
      },
    })
    return Object.fromEntries((this.setup.hasIndexedDb ? INDEXED_DB_GLOBALS : []).map((name) => [name, describe(name)]))
  }

  private documentMembers(): PropertyDescriptorMap {
    const { cookies } = this.setup.profile
    return {
      hidden: { configurable: true, get: () => this.isHidden },
      visibilityState: { configurable: true, get: () => (this.isHidden ? 'hidden' : 'visible') },
      hasFocus: { configurable: true, writable: true, value: () => !this.isHidden },
      cookie: {
        configurable: true,
        get: () => cookies.get(this.address, 'script'),
        set: (text: unknown) => cookies.set(String(text), this.address, 'script'),
      },
    }
  }

  private navigatorMembers(): PropertyDescriptorMap {
    const { locale } = this.pipes.host.program.region
    const members = {
      userAgent: USER_AGENT,
      platform: 'Linux x86_64',
      language: locale,
      languages: [locale],
      hardwareConcurrency: 1,
      cookieEnabled: true,
      locks: new LockManager(this.pipes, this.setup.profile.locks),
      sendBeacon: createSendBeacon(this.network),
    }
    return { ...Object.getOwnPropertyDescriptors(members), onLine: { configurable: true, get: () => this.isOnline } }
  }

  private dispatch(event: TabEvent): void {
    ;(this.page ?? this.plain).dispatch(event)
  }

  /** The event is a task of its own, so the cache may already have a newer value when it runs. */
  private announce(change: StorageChange): void {
    const { key, oldValue, newValue } = change
    this.pipes.trace('sees in localStorage', () => describeWrite(change), change.source)
    const fields = { key, oldValue, newValue, url: this.setup.url.href, storageArea: this.localStorage }
    this.pipes.queue(() => this.dispatch({ target: 'window', type: 'storage', fields }))
  }

  private setHidden(isHidden: boolean): void {
    this.isHidden = isHidden
    this.dispatch({ target: 'document', type: 'visibilitychange', bubbles: true })
  }

  private updateOnline(): void {
    const { isOnline } = this.pipes.kernel.tabStatus
    if (isOnline === this.isOnline) return
    this.isOnline = isOnline
    this.dispatch({ target: 'window', type: isOnline ? 'online' : 'offline' })
  }

  private leaveProfile(): void {
    const { pipes } = this
    const { locks, storage, channels } = this.setup.profile
    if (this.page !== undefined) this.session.address = this.address
    storage.caches.delete(this.cache)
    for (const end of channels) if (end.page === pipes) channels.delete(end)
    pipes.toBrowser('locks', 'the release of all its locks', () => locks.remove(({ page }) => page === pipes))
    this.network.leave()
  }
}
