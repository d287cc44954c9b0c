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

  constructor(tools: PageTools) {
    this.tools = tools
    tools.element('login').addEventListener('submit', (event) => {
      event.preventDefault()
      void this.logIn()
    })
    tools.element('log-out').addEventListener('click', () => void this.logOut())
  }

  /** Loads the session. Guests can only search and download. */
  async begin(): Promise<Session> {
    await this.useLink()
    let session: Session
    try {
      session = (await this.tools.ask('/api/auth/session')) as Session
    } catch {
      // The other views report an unresponsive node and retry.
      return { name: '', roles: [], isGuest: false, hasPassword: false }
    }
    const { name, isGuest } = session
    this.tools.page.body.className = isGuest ? 'guest' : ''
    this.tools.element('login').hidden = !isGuest
    this.tools.element('log-out').hidden = isGuest || name === ''
    this.tools.element('who').textContent = isGuest ? 'Not logged in: public files only' : name
    return session
  }

  /** Logs in with a token in the URL, first removing it so that it is not copied or kept in the history. */
  async useLink(): Promise<void> {
    const { hash, pathname, search } = this.tools.window.location
    if (!hash.startsWith('#login=')) return
    this.tools.window.history.replaceState(null, '', pathname + search)
    try {
      await this.send('login', { link: hash.slice('#login='.length), isBrowser: true })
    } catch (error) {
      this.tools.element('login-problem').textContent = `Not logged in: ${(error as Refusal).message}.`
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
    return this.tools.ask(`/api/auth/${what}`, {
      method: 'POST',
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    })
  }
}
