/** Maps the names of a simulated server's roles and databases to scratch ones, and back. */
export class Names {
  /** The role that stands for the superusers. All other scratch names start with it. */
  readonly owner: string
  readonly user: string

  constructor(owner: string, user: string) {
    this.owner = owner
    this.user = user
  }

  role(name: string): string {
    return name === this.user || name === 'postgres' ? this.owner : `${this.owner}_r_${name}`
  }

  database(name: string): string {
    return `${this.owner}_d_${name}`
  }

  /** The copy from which a database is restored. */
  template(name: string): string {
    return `${this.owner}_t_${name}`
  }

  original(text: string): string {
    return text.replaceAll(this.role(''), '').replaceAll(this.database(''), '').replaceAll(this.owner, this.user)
  }
}

export function literal(text: string): string {
  return `E'${text.replaceAll(/['\\]/g, '$&$&')}'`
}
