import type { Session } from './session-view.ts'
import type { PageTools, Refusal } from './tools.ts'

type FormName = 'password' | 'user'

/** The dialogs in which users change their password, and administrators add users. */
export class AccountView {
  readonly tools: PageTools

  constructor(tools: PageTools, { name, roles, hasPassword }: Session) {
    this.tools = tools
    // Tells a password manager whose password changes.
    tools.element('own-name').setAttribute('value', name)
    const changePassword = (): Promise<string> => tools.withLoginLock(() => this.changePassword(name))
    if (hasPassword) this.offer('password', 'The password was not changed', changePassword)
    if (roles.includes('admin')) this.offer('user', 'The user was not added', () => this.addUser())
  }

  /** Shows the button that opens a dialog. `work` returns the sentence that reports its success. */
  offer(form: FormName, failure: string, work: () => Promise<string>): void {
    const { tools } = this
    const dialog = tools.element(`${form}-dialog`)
    tools.element(`open-${form}`).hidden = false
    tools.element(`open-${form}`).addEventListener('click', () => {
      tools.tell('account-news', '')
      tools.element(`${form}-problem`).textContent = ''
      dialog.showModal()
    })
    tools.element(`${form}-cancel`).addEventListener('click', () => dialog.close())
    // No password stays in the page.
    dialog.addEventListener('close', () => tools.element(`${form}-form`).reset())
    tools.element(`${form}-form`).addEventListener('submit', (event) => {
      event.preventDefault()
      void this.submit(form, failure, work)
    })
  }

  async submit(form: FormName, failure: string, work: () => Promise<string>): Promise<void> {
    const { tools } = this
    const problem = tools.element(`${form}-problem`)
    const button = tools.element(`${form}-submit`)
    problem.textContent = ''
    button.disabled = true
    try {
      const sentence = await work()
      tools.element(`${form}-dialog`).close()
      tools.element('account-news').className = 'well'
      tools.tell('account-news', sentence)
    } catch (error) {
      const { mayHaveEffect, message } = error as Refusal
      problem.textContent = `${mayHaveEffect ? 'The change may not have been saved' : failure}: ${message}.`
    }
    button.disabled = false
  }

  newPassword(form: FormName): string {
    const password = this.tools.element(`${form}-new`).value
    if (password !== this.tools.element(`${form}-repeated`).value)
      throw this.tools.refusal(400, 'the two passwords differ')
    return password
  }

  async changePassword(name: string): Promise<string> {
    const { tools } = this
    const newPassword = this.newPassword('password')
    const body = JSON.stringify({ password: tools.element('current-password').value, newPassword })
    await tools.ask('/api/auth/password', { method: 'PUT', body })
    // The change has ended this login too. If the new one fails, the reloaded page shows the login form.
    const login = JSON.stringify({ name, password: newPassword, isBrowser: true })
    await tools.ask('/api/auth/login', { method: 'POST', body: login }).catch(() => tools.window.location.reload())
    return 'Your password has been changed.'
  }

  async addUser(): Promise<string> {
    const { tools } = this
    const name = tools.element('user-name').value.trim()
    // A URL cannot hold these as a path segment.
    if (['', '.', '..'].includes(name)) throw tools.refusal(400, 'a name must start with a letter or digit')
    const body = JSON.stringify({ password: this.newPassword('user'), role: tools.element('user-role').value })
    const headers = { 'if-none-match': '*' }
    await tools.ask(`/api/accounts/${encodeURIComponent(name)}`, { method: 'PUT', headers, body })
    return `${tools.isolated(name)} can log in now.`
  }
}
