/// Spring Boot auto-configuration.
package dev.gamut.spring;
