<?xml version="1.0"?>
<table>
  <row id="1"/>
  <row id="2"/>
