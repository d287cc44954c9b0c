import { DataSource, EntitySchema } from 'typeorm'
import { exit, MYSQL_URL } from '../connection.mjs'

const Counter = new EntitySchema({
  name: 'counter',
  columns: { id: { type: 'int', primary: true }, n: { type: 'int' } },
})
const db = await new DataSource({ type: 'mysql', url: MYSQL_URL, entities: [Counter] }).initialize().catch(exit)

export const increment = () =>
  db.transaction(async (manager) => {
    const { id, n } = await manager.findOne(Counter, { where: { id: 1 }, lock: { mode: 'pessimistic_write' } })
    return (await manager.save(Counter, { id, n: n + 1 })).n
  })
