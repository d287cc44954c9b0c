import { z } from 'zod'

export const seen = new Set()
export const LIMITS = new Map([['orders', 10]])

let handled = 0
export const count = () => void handled++

class Ledger {
  #ids = []

  add(id) {
    this.#ids = [id]
  }
}
const ledger = new Ledger()
export const book = (id) => ledger.add(id)

const observed = new Proxy({ last: '' }, {})
export const observe = (id) => void (observed.last = id)

const order = z.object({ id: z.string() })
export const validate = (id) => void order.parse({ id })

let table
export const lookUp = () => void (table ??= new Map([['a', 1]]))
