"""A sample lending library application that uses SQLAlchemy's ORM. Arguments: HOST PORT USER PASSWORD."""
import sys

import sqlalchemy as sa
from sqlalchemy import orm

host, port, user, password = sys.argv[1:]
url = f"mysql+pymysql://{user}:{password}@{host}:{port}/"
with sa.create_engine(url).begin() as connection:
    connection.execute(sa.text("DROP DATABASE IF EXISTS app_sqlalchemy"))
    connection.execute(sa.text("CREATE DATABASE app_sqlalchemy CHARACTER SET utf8mb4"))
engine = sa.create_engine(url + "app_sqlalchemy?charset=utf8mb4")
Base = orm.declarative_base()


class Reader(Base):
    __tablename__ = "reader"
    id = sa.Column(sa.Integer, primary_key=True)
    name = sa.Column(sa.String(40), unique=True, nullable=False)
    loans = orm.relationship("Loan", back_populates="reader", cascade="all, delete-orphan")


class Loan(Base):
    __tablename__ = "loan"
    id = sa.Column(sa.BigInteger, primary_key=True)
    title = sa.Column(sa.Text)
    fee = sa.Column(sa.Numeric(8, 2), default=0)
    extra = sa.Column(sa.JSON)
    reader_id = sa.Column(sa.ForeignKey("reader.id", ondelete="CASCADE"), index=True)
    reader = orm.relationship("Reader", back_populates="loans")


Base.metadata.create_all(engine)
with orm.Session(engine) as session:
    session.add(Reader(name="Ann 📚", loans=[Loan(title=f"Part {n}", fee=n, extra={"n": [n]}) for n in range(5)]))
    session.commit()
    total = session.query(Reader.name, sa.func.sum(Loan.fee)).join(Loan).group_by(Reader.name).one()
    assert total[0] == "Ann 📚" and int(total[1]) == 10, total
    assert session.query(Loan).filter(Loan.extra["n"][0].as_integer() == 3).one().title == "Part 3"
    session.add(Reader(name="Ann 📚"))
    try:
        session.commit()
        raise AssertionError("a duplicate reader was accepted")
    except sa.exc.IntegrityError:
        session.rollback()
    session.delete(session.query(Reader).one())
    session.commit()
    assert session.query(Loan).count() == 0
found = sa.inspect(engine)
assert {c["name"] for c in found.get_columns("loan")} == {"id", "title", "fee", "extra", "reader_id"}
assert found.get_foreign_keys("loan")[0]["options"] == {"ondelete": "CASCADE"}
with engine.begin() as connection:
    connection.execute(sa.text("DROP DATABASE app_sqlalchemy"))
print("ok")
