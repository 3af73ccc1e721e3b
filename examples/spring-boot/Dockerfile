# After mvn package: docker build -t shop .
FROM eclipse-temurin:25-jre
COPY target/shop.jar /opt/shop.jar
USER 10001:10001
ENTRYPOINT ["java", "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow", \
            "-XX:MaxRAMPercentage=60", "-jar", "/opt/shop.jar"]
