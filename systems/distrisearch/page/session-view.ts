import type { PageTools, Refusal } from './tools.ts'

export interface Session {
  readonly name: string
  readonly roles: readonly string[]
  readonly isGuest: boolean
  /** False for guests and after a login by link. */
  readonly hasPassword: boolean
}

/** The login form and the current user. The session is in a cookie that scripts cannot read. */
export class SessionView {
  readonly tools: PageTools
  readonly retryMs = 1000
  /** The session that the page shows. It is undefined until a node has described it. */
  session: Session | undefined = undefined
  isChecking = false
  /** Called when the user's login has ended, and the page has become that of a guest. */
  onEnded: () => void = () => undefined

  constructor(tools: PageTools) {
    this.tools = tools
    tools.element('login').addEventListener('submit', (event) => {
      event.preventDefault()
      void this.logIn()
    })
    tools.element('log-out').addEventListener('click', () => void this.logOut())
    // A link that is pasted into this tab changes only the hash, so the browser does not load the page again.
    tools.window.addEventListener('hashchange', async () => {
      if (await this.useLink()) tools.window.location.reload()
    })
    tools.onLoginRejected = () => void this.check()
    // Another tab may have logged in or out meanwhile.
    tools.page.addEventListener('visibilitychange', () => {
      if (!tools.page.hidden) void this.check()
    })
  }

  /** Loads the session, however long that takes. Guests can only search and download. */
  async begin(): Promise<Session> {
    await this.useLink()
    const session = await this.load()
    this.show(session)
    return session
  }

  async load(): Promise<Session> {
    const { tools } = this
    for (;;) {
      try {
        return (await tools.withLoginLock(() => tools.ask('/api/auth/session'))) as Session
      } catch (error) {
        // Once the session is known, the other views report an outage.
        if (this.session === undefined) {
          tools.page.body.className = 'unidentified'
          tools.showOutage(error as Refusal)
        }
        await tools.pause(this.retryMs)
      }
    }
  }

  show(session: Session): void {
    const { name, isGuest } = session
    this.session = session
    this.tools.page.body.className = isGuest ? 'guest' : ''
    this.tools.element('login').hidden = !isGuest
    this.tools.element('log-out').hidden = isGuest
    this.tools.element('who').textContent = isGuest ? 'Not logged in: public files only' : name
  }

  /** Finds out whether the login has changed. A rejected request is no proof, because it may predate a new login. */
  async check(): Promise<void> {
    const shown = this.session
    if (shown === undefined || this.isChecking) return
    this.isChecking = true
    const current = await this.load()
    this.isChecking = false
    if (JSON.stringify(current) === JSON.stringify(shown)) return
    if (current.isGuest) this.end(current)
    else this.tools.window.location.reload()
  }

  /** Turns the page into a guest's without a reload, which would discard the list of uploads. */
  end(guest: Session): void {
    const { tools } = this
    for (const id of ['question', 'password-dialog', 'user-dialog']) tools.element(id).close()
    this.show(guest)
    tools.tell('account-news', '')
    tools.element('login-problem').textContent = 'Your login has ended. Log in again.'
    tools.element('login-name').focus()
    this.onEnded()
  }

  /**
   * Logs in with a token in the URL, first removing it so that it is not copied or kept in the history. Returns whether
   * there was one that worked.
   */
  async useLink(): Promise<boolean> {
    const { hash, pathname, search } = this.tools.window.location
    if (!hash.startsWith('#login=')) return false
    this.tools.window.history.replaceState(null, '', pathname + search)
    try {
      await this.send('login', { link: hash.slice('#login='.length), isBrowser: true })
      return true
    } catch (error) {
      // The login form is no place for this message, because a user who is still logged in does not see it.
      this.tools.element('account-news').className = 'failed'
      this.tools.tell('account-news', `The login link did not work: ${(error as Refusal).message}.`)
      return false
    }
  }

  async logIn(): Promise<void> {
    const [name, password] = ['login-name', 'login-password'].map((id) => this.tools.element(id).value)
    try {
      await this.send('login', { name, password, isBrowser: true })
      this.tools.window.location.reload()
    } catch (error) {
      this.tools.element('login-problem').textContent = `Not logged in: ${(error as Refusal).message}.`
      this.tools.element('login-password').value = ''
      this.tools.element('login-password').focus()
    }
  }

  async logOut(): Promise<void> {
    try {
      await this.send('logout')
      this.tools.window.location.reload()
    } catch (error) {
      this.tools.element('account-news').className = 'failed'
      this.tools.tell('account-news', `You may still be logged in: ${(error as Refusal).message}.`)
    }
  }

  send(what: 'login' | 'logout', body?: object): Promise<unknown> {
    const options = { method: 'POST', ...(body === undefined ? {} : { body: JSON.stringify(body) }) }
    return this.tools.withLoginLock(() => this.tools.ask(`/api/auth/${what}`, options))
  }
}
