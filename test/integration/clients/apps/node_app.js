// A sample lending library application that uses mysql2, Sequelize, Knex or TypeORM.
// Arguments: LIBRARY HOST PORT USER PASSWORD.
const assert = require("assert");
const [library, host, port, user, password] = process.argv.slice(2);
const server = { host, port: Number(port), user, password };
const database = `app_${library}`;

async function mysql2Library(admin) {
  await admin.query("CREATE TABLE loan (id INT AUTO_INCREMENT PRIMARY KEY, reader VARCHAR(30) UNIQUE, extra JSON)");
  const [inserted] = await admin.execute("INSERT INTO loan (reader, extra) VALUES (?, ?)", ["Ann 📚", '{"n": 1}']);
  assert.equal(inserted.insertId, 1);
  const [rows] = await admin.execute("SELECT reader, extra FROM loan WHERE id = ?", [1]);
  assert.deepEqual(rows[0], { reader: "Ann 📚", extra: { n: 1 } });
  await assert.rejects(admin.execute("INSERT INTO loan (reader) VALUES (?)", ["Ann 📚"]), { errno: 1062 });
}

async function sequelizeLibrary() {
  const { Sequelize, DataTypes } = require("sequelize");
  const db = new Sequelize(database, user, password, { host, port, dialect: "mysql", logging: false });
  const Reader = db.define("Reader", { name: { type: DataTypes.STRING, unique: true } });
  const Loan = db.define("Loan", { title: DataTypes.STRING, fee: DataTypes.DECIMAL(8, 2) });
  Reader.hasMany(Loan);
  await db.sync();
  await db.sync({ alter: true });
  const ann = await Reader.create({ name: "Ann 📚" });
  await ann.createLoan({ title: "Part 1", fee: 1.25 });
  const found = await Reader.findOne({ include: Loan });
  assert.equal(found.Loans[0].fee, "1.25");
  await db.close();
}

async function knexLibrary() {
  const db = require("knex")({ client: "mysql2", connection: { ...server, database } });
  await db.schema.createTable("loan", (table) => {
    table.increments();
    table.string("reader").unique();
    table.decimal("fee", 8, 2).defaultTo(0);
  });
  await db.transaction((trx) => trx("loan").insert([{ reader: "Ann 📚", fee: 1.25 }, { reader: "Bo" }]));
  await db.schema.alterTable("loan", (table) => table.date("due").nullable().index());
  assert.equal(await db.schema.hasColumn("loan", "due"), true);
  assert.deepEqual(await db("loan").sum({ fee: "fee" }).first(), { fee: "1.25" });
  await db.destroy();
}

async function typeormLibrary() {
  require("reflect-metadata");
  const { DataSource, EntitySchema } = require("typeorm");
  const Loan = new EntitySchema({
    name: "Loan",
    columns: {
      id: { type: "int", primary: true, generated: true },
      reader: { type: "varchar", length: 30, unique: true },
      due: { type: "datetime", precision: 3, nullable: true },
    },
  });
  const db = new DataSource({ type: "mysql", ...server, username: user, database, entities: [Loan], synchronize: true });
  await db.initialize();
  await db.synchronize(); // The second synchronization finds nothing to change.
  const loans = db.getRepository("Loan");
  await loans.save({ reader: "Ann 📚", due: new Date("2024-02-29T12:00:00.125Z") });
  assert.equal((await loans.findOneByOrFail({ reader: "Ann 📚" })).due.toISOString(), "2024-02-29T12:00:00.125Z");
  await db.destroy();
}

const libraries = {
  mysql2: mysql2Library,
  sequelize: sequelizeLibrary,
  knex: knexLibrary,
  typeorm: typeormLibrary,
};

(async () => {
  const admin = await require("mysql2/promise").createConnection(server);
  await admin.query(`DROP DATABASE IF EXISTS ${database}`);
  await admin.query(`CREATE DATABASE ${database} CHARACTER SET utf8mb4`);
  await admin.changeUser({ database });
  await libraries[library](admin);
  await admin.query(`DROP DATABASE ${database}`);
  await admin.end();
  console.log("ok");
})().catch((error) => {
  console.error(error);
  process.exit(1);
});
