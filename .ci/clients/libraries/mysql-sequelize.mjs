import { DataTypes, Sequelize } from 'sequelize'
import { MYSQL_URL } from '../connection.mjs'

const db = new Sequelize(MYSQL_URL, { logging: false })
const Counter = db.define('counter', { n: DataTypes.INTEGER }, { freezeTableName: true, timestamps: false })

export const increment = () =>
  db.transaction(async (transaction) => {
    const counter = await Counter.findByPk(1, { transaction, lock: true })
    return (await counter.update({ n: counter.n + 1 }, { transaction })).n
  })
