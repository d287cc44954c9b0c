import knex from 'knex'
import { MYSQL_URL } from '../connection.mjs'

const db = knex({ client: 'mysql2', connection: MYSQL_URL })

export const increment = () =>
  db.transaction(async (transaction) => {
    const { n } = await transaction('counter').forUpdate().first()
    await transaction('counter').update({ n: n + 1 })
    return n + 1
  })
